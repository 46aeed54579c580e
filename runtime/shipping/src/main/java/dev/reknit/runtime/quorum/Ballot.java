package dev.reknit.runtime.quorum;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Comparator;

/**
 * A Paxos ballot number, which orders the attempts to change a register.
 *
 * @param epoch the epoch of the membership in which the attempt was made
 * @param draw a random tie-breaker, so that no two attempts have the same ballot
 */
record Ballot(long epoch, long round, long draw) implements Comparable<Ballot> {
    static final Ballot NONE = new Ballot(0, 0, 0);

    private static final Comparator<Ballot> ORDER = Comparator.comparingLong(Ballot::epoch)
            .thenComparingLong(Ballot::round)
            .thenComparingLong(Ballot::draw);

    @Override
    public int compareTo(Ballot other) {
        return ORDER.compare(this, other);
    }

    void write(DataOutputStream out) throws IOException {
        out.writeLong(epoch);
        out.writeLong(round);
        out.writeLong(draw);
    }

    static Ballot read(DataInputStream in) throws IOException {
        return new Ballot(in.readLong(), in.readLong(), in.readLong());
    }
}
