package dev.reknit.cluster.internal.protocol;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Arrays;

/**
 * The effect of consecutive calls on one object, as computed by the proposing member.
 *
 * @param first the place of the first call
 * @param last the place of the last call
 * @param fingerprint the fingerprint of the changes, which the other members compare with their own
 * @param state the object after the last call; empty if it is too large for the log
 */
public record RecordedOutcome(long first, long last, byte[] fingerprint, byte[] state) {
    public static RecordedOutcome read(DataInput from) throws IOException {
        return new RecordedOutcome(from.readLong(), from.readLong(), Wire.readBytes(from), Wire.readBytes(from));
    }

    public void write(DataOutput to) throws IOException {
        to.writeLong(first);
        to.writeLong(last);
        Wire.write(fingerprint, to);
        Wire.write(state, to);
    }

    public boolean hasState() {
        return state.length > 0;
    }

    /** Returns whether another outcome is of the same calls, and has the same effect. */
    public boolean isSameAs(RecordedOutcome other) {
        return first == other.first && last == other.last && Arrays.equals(fingerprint, other.fingerprint);
    }
}
