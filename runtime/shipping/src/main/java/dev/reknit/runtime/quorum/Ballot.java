package dev.reknit.runtime.quorum;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Comparator;

/**
 * The rank of one attempt to change a register.
 *
 * @param epoch of the membership that it was made in
 * @param draw at random, so that no two attempts have the same rank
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
