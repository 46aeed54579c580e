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
 * Fences the processes that ship to a site. Each run of an application and each takeover begins a term, by creating the
 * object {@code term-TOKEN} with the next token. Reknit never deletes terms. If a term's object expires or is damaged,
 * its {@link Heartbeat} replaces it, and the names of its indexes still show its token.
 *
 * <p>A site rejects no write by itself, so both sides write first and then read. The primary ships, then checks for the
 * next term, and counts the shipment only if there is none. A standby that takes over creates that term, then reads the
 * shipped state, and records it as its own first index. The standby therefore has everything that the primary counted.
 * Later shipments are never read, because the index of the highest term wins.
 */
final class Terms {
    private static final String TERM = "term-";
    private static final String CUT = "cut-";

    private final Site site;

    /**
     * One term.
     *
     * @param claim a random id, which is also recorded in the {@link ShippingGrantFile} of the term's store
     * @param holder a description of the process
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

    /** A quorum, as its comma-separated members, and the length of its leases. */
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

    /** Reads a term from its own object in a single request, without falling back to the heartbeat. */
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

    /**
     * Returns whether the object of a term exists and the site shows no sign of a later term. Lists the site only once.
     */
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

    /** Begins a term. Returns false if another process already has that token. */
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

    /** Creates an object, and returns whether it now has these bytes. A repeated request may find its own object. */
    static boolean create(Site site, String name, byte[] bytes) throws IOException {
        return site.create(name, bytes) || Arrays.equals(site.read(name), bytes);
    }

    /** Records the journal position up to which a takeover or a restored store has the data of the former primary. */
    void cut(long token, long position) throws IOException {
        boolean _ = site.create(CUT + token, Checksummed.write(out -> out.writeLong(position)));
    }

    /** Returns the position recorded by the first takeover after a term; -1 if none has finished. */
    long cutAfter(long token) throws IOException {
        Long next = tokens(site.list(), CUT).higher(token);
        byte[] bytes = next == null ? null : site.read(CUT + next);
        return bytes == null ? -1 : Checksummed.read(bytes, CUT + next).readLong();
    }

    static NavigableSet<Long> tokens(List<String> names, String prefix) {
        return names.stream()
                .filter(each -> each.startsWith(prefix) && each.matches("\\w+-\\d{1,18}"))
                .map(each -> Long.valueOf(each.substring(prefix.length())))
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
