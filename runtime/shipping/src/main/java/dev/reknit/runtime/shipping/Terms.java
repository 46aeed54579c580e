package dev.reknit.runtime.shipping;

import dev.reknit.runtime.store.Checksummed;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Who may ship to a site. Each run of a program and each take-over begins a term, by creating the object {@code
 * term-TOKEN} with the next token. Reknit never deletes terms. If one expires or is damaged, its {@link
 * Heartbeat} stands in, and the names of its indexes still show its token.
 *
 * <p>A site refuses nothing by itself, so both sides first write and then look. The first place ships, then looks for
 * the next term, and counts a shipment only if there is none. The second creates that term, then looks what was
 * shipped, and writes it down as its own first index. So it has all that the first has counted; and since the index of
 * the highest term is the one that holds, nobody reads what arrives later.
 */
final class Terms {
    private static final String TERM = "term-";
    private static final String CUT = "cut-";

    private final Site site;

    /**
     * One term.
     *
     * @param claim drawn at random, and noted in the {@link Ticket} of the store that the term is of
     * @param holder in words
     * @param guard the lease that the holder needs
     */
    record Term(long token, long claim, boolean isTakeover, String holder, Guard guard) {
        /** Stands for a term of which only the token is known. */
        static Term lost(long token) {
            return new Term(token, 0, false, "an unknown process", Guard.NONE);
        }

        boolean isLost() {
            return claim == 0;
        }

        static Term read(long token, DataInputStream in) throws IOException {
            return new Term(
                    token,
                    in.readLong(),
                    in.readBoolean(),
                    in.readUTF(),
                    new Guard(in.readUTF(), Duration.ofMillis(in.readLong())));
        }

        void write(DataOutputStream out) throws IOException {
            out.writeLong(claim);
            out.writeBoolean(isTakeover);
            out.writeUTF(holder);
            out.writeUTF(guard.members);
            out.writeLong(guard.length.toMillis());
        }

        private byte[] bytes() {
            return Checksummed.write(this::write);
        }
    }

    /** A quorum, by its members with commas between, and how long a lease in it lasts. */
    record Guard(String members, Duration length) {
        static final Guard NONE = new Guard("", Duration.ZERO);

        boolean exists() {
            return !members.isEmpty();
        }
    }

    Terms(Site site) {
        this.site = site;
    }

    @Nullable
    Term read(long token) throws IOException {
        Term term = readObject(token);
        Heartbeat heartbeat = term == null || term.isLost() ? Heartbeat.read(site, token) : null;
        return heartbeat == null ? term : heartbeat.term();
    }

    /** Reads the object of the term alone, in one request. */
    @Nullable
    Term readObject(long token) throws IOException {
        byte[] bytes = site.read(TERM + token);
        try {
            return bytes == null ? null : Term.read(token, Checksummed.read(bytes, TERM + token));
        } catch (IOException damaged) {
            return Term.lost(token);
        }
    }

    void renew(Term term) throws IOException {
        site.replace(TERM + term.token, term.bytes());
    }

    /** Returns, from one listing, whether the object of a term exists and no later term has left a trace. */
    boolean isLast(Term term) throws IOException {
        List<String> names = site.list();
        return names.contains(TERM + term.token) && lastToken(names) == term.token;
    }

    private static long lastToken(List<String> names) {
        NavigableSet<Long> tokens = tokens(names, TERM);
        tokens.addAll(tokens(names, Heartbeat.PREFIX));
        ObjectName.parse(names).filter(ObjectName::isIndex).forEach(each -> tokens.add(each.token()));
        return tokens.isEmpty() ? 0 : tokens.last();
    }

    @Nullable
    Term last() throws IOException {
        long token = lastToken(site.list());
        return token == 0 ? null : Objects.requireNonNullElse(read(token), Term.lost(token));
    }

    /** False if another one has that token. */
    boolean begin(Term term) throws IOException {
        if (!create(site, TERM + term.token, term.bytes())) {
            return false;
        }
        if (site.create(TERM + term.token, term.bytes())) {
            throw new IOException("it overwrites objects despite a conditional write, so two sites could take over;"
                    + " use a server with conditional writes");
        }
        return true;
    }

    /** Whether an object has these bytes now. A client that sends a request again may find its own. */
    static boolean create(Site site, String name, byte[] bytes) throws IOException {
        return site.create(name, bytes) || Arrays.equals(site.read(name), bytes);
    }

    /** Notes for the first place up to which position a take-over has its log. */
    void cut(long token, long position) throws IOException {
        boolean unused = site.create(CUT + token, Checksummed.write(out -> out.writeLong(position)));
    }

    /** That position of the first take-over after a term; -1 if none was finished. */
    long cutAfter(long token) throws IOException {
        Long next = tokens(site.list(), CUT).higher(token);
        byte[] bytes = next == null ? null : site.read(CUT + next);
        return bytes == null ? -1 : Checksummed.read(bytes, CUT + next).readLong();
    }

    private static NavigableSet<Long> tokens(List<String> names, String prefix) {
        return names.stream()
                .filter(each -> each.startsWith(prefix) && each.matches("\\w+-\\d{1,18}"))
                .map(each -> Long.valueOf(each.substring(prefix.length())))
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
