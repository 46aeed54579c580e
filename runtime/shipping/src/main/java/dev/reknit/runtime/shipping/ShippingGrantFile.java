package dev.reknit.runtime.shipping;

import dev.reknit.runtime.store.Checksummed;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.StoreLayout;
import dev.reknit.runtime.store.internal.History;
import dev.reknit.runtime.store.internal.SmallFiles;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A store's right to ship, stored in a file of its folder. Backups and {@code reknit copy} omit the file, so that a
 * copy is not mistaken for the original.
 *
 * <p>A <i>term</i> is one period in which a store ships to a site. Its <i>token</i> is its sequence number, and its
 * <i>claim</i> a random id that shows who has begun it. A term is <i>lost</i> if the site shows only its token. A
 * <i>history</i> is a branch of the journal, which each restore or takeover begins.
 *
 * @param token the token of its last term; 0 if it never had one
 * @param site the address of that term's site
 * @param claims the claims of its last terms, including attempted ones, newest first
 * @param resumedAt the end of its journal when it was first opened after that term; a site with more records is ahead
 *     of it. {@link Long#MAX_VALUE} until then
 * @param ending why the store has stopped permanently; empty if it has not
 * @param history the id of the history that the store had during its last term
 * @param hasUnshippedErasure whether the site may still have records that the store has erased
 * @param seen the last position of each history, by id, that the restores since the last term have found. The store may
 *     abandon the records at the site up to there. Null if there was no restore, or an earlier release has made it
 */
record ShippingGrantFile(
        long token,
        String site,
        List<Long> claims,
        long resumedAt,
        String ending,
        long history,
        boolean hasUnshippedErasure,
        @Nullable Map<Long, Long> seen) {
    static final ShippingGrantFile NONE = new ShippingGrantFile(0, "", List.of(), Long.MAX_VALUE, "", 0, false, null);
    static final String FILE = StoreLayout.TICKET;

    private static final int MAX_CLAIMS = 16;

    /** Returns whether a term is this store's: by its claim, or by its token if the term is lost. */
    boolean owns(Terms.@Nullable Term term) {
        return term != null && (term.isLost() ? term.token() == token : claims.contains(term.claim()));
    }

    /** Returns a copy that has a claim as its newest. */
    ShippingGrantFile claiming(long claim) {
        List<Long> last = Stream.concat(Stream.of(claim), claims.stream())
                .distinct()
                .limit(MAX_CLAIMS)
                .toList();
        return new ShippingGrantFile(token, site, last, resumedAt, ending, history, hasUnshippedErasure, seen);
    }

    /** Returns the grant file for a term that this store has obtained. */
    ShippingGrantFile holding(Terms.Term term, Site at, History shipped) {
        return new ShippingGrantFile(
                        term.token(),
                        at.toString(),
                        claims,
                        /* resumedAt= */ Long.MAX_VALUE,
                        ending,
                        shipped.id(),
                        hasUnshippedErasure,
                        /* seen= */ null)
                .claiming(term.claim());
    }

    /**
     * Returns the grant file of a store that was opened at a position. The lowest position since the last term counts.
     */
    ShippingGrantFile resumed(long position) {
        return new ShippingGrantFile(
                token, site, claims, Math.min(resumedAt, position), ending, history, hasUnshippedErasure, seen);
    }

    ShippingGrantFile ended(String why) {
        return new ShippingGrantFile(token, site, claims, resumedAt, why, history, hasUnshippedErasure, seen);
    }

    ShippingGrantFile withUnshippedErasure(boolean has) {
        return new ShippingGrantFile(token, site, claims, resumedAt, ending, history, has, seen);
    }

    ShippingGrantFile withSeen(@Nullable Map<Long, Long> positions) {
        return new ShippingGrantFile(token, site, claims, resumedAt, ending, history, hasUnshippedErasure, positions);
    }

    static ShippingGrantFile in(Folder folder) throws IOException {
        byte[] bytes = SmallFiles.read(folder, FILE);
        if (bytes == null) {
            return NONE;
        }
        DataInputStream in = Checksummed.read(bytes, "the file " + FILE + " in " + folder);
        List<Long> claims = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            claims.add(in.readLong());
        }
        return new ShippingGrantFile(
                /* token= */ in.readLong(),
                /* site= */ in.readUTF(),
                claims,
                /* resumedAt= */ in.readLong(),
                /* ending= */ in.readUTF(),
                // The file of an earlier release may end before any of the remaining fields.
                /* history= */ in.available() > 0 ? in.readLong() : 0,
                /* hasUnshippedErasure= */ in.available() > 0 && in.readBoolean(),
                /* seen= */ in.available() > 0 ? readSeen(in) : null);
    }

    private static Map<Long, Long> readSeen(DataInputStream in) throws IOException {
        Map<Long, Long> seen = new HashMap<>();
        for (int left = in.readInt(); left > 0; left--) {
            seen.put(in.readLong(), in.readLong());
        }
        return seen;
    }

    ShippingGrantFile saveIn(Folder folder) throws IOException {
        SmallFiles.replace(folder, FILE, Checksummed.write(out -> {
            out.writeInt(claims.size());
            for (long each : claims) {
                out.writeLong(each);
            }
            out.writeLong(token);
            out.writeUTF(site);
            out.writeLong(resumedAt);
            out.writeUTF(ending);
            out.writeLong(history);
            out.writeBoolean(hasUnshippedErasure);
            if (seen != null) {
                out.writeInt(seen.size());
                for (Map.Entry<Long, Long> each : seen.entrySet()) {
                    out.writeLong(each.getKey());
                    out.writeLong(each.getValue());
                }
            }
        }));
        return this;
    }
}
