package dev.reknit.cluster.internal.protocol;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;

/**
 * The commit index of a member.
 *
 * @param index the last entry that the member knows to be committed
 * @param term the member's term, read after the index. The log of that term's leader has all entries up to the index
 */
public record Committed(long index, long term) {
    public static final Committed NONE = new Committed(-1, -1);

    public static Committed read(DataInput from) throws IOException {
        return new Committed(from.readLong(), from.readLong());
    }

    public void write(DataOutput to) throws IOException {
        to.writeLong(index);
        to.writeLong(term);
    }

    public Committed orLater(Committed other) {
        return other.term > term || (other.term == term && other.index > index) ? other : this;
    }
}
