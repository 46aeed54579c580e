package dev.reknit.cluster.internal.protocol;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;

/**
 * The effect of consecutive calls on one object, as one member has computed it.
 *
 * @param first the place of the first call
 * @param variant of the instance that computed it
 * @param ofState whether {@code hash} is of the whole state, rather than of the changes
 * @param hash unused if there is a state
 * @param state the object after the last call; empty if it is too large for the log
 */
public record RecordedOutcome(long first, long last, long variant, boolean ofState, long hash, byte[] state) {
    public static RecordedOutcome read(DataInput from) throws IOException {
        return new RecordedOutcome(
                from.readLong(),
                from.readLong(),
                from.readLong(),
                from.readBoolean(),
                from.readLong(),
                Wire.readBytes(from));
    }

    public void write(DataOutput to) throws IOException {
        to.writeLong(first);
        to.writeLong(last);
        to.writeLong(variant);
        to.writeBoolean(ofState);
        to.writeLong(hash);
        Wire.write(state, to);
    }

    public boolean hasState() {
        return state.length > 0;
    }
}
