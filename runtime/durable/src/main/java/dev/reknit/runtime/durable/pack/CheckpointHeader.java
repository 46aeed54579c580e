package dev.reknit.runtime.durable.pack;

import java.nio.BufferOverflowException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The first record of a checkpoint.
 *
 * @param identity the identity of the object
 * @param number the id by which journal records refer to the object; 0 if the journal has not declared one
 * @param hash the running hash of its journaled commands
 * @param root the part number of the durable object itself in the records that follow
 * @param base the number of the checkpoint file that it builds on; 0 for a full checkpoint
 * @param clean whether it was written during a clean shutdown
 * @param failures the number of runs of the application that ended without a clean shutdown
 * @param runMillis the total duration of all runs
 */
public record CheckpointHeader(
        Identity identity, long number, long hash, long root, long base, boolean clean, long failures, long runMillis) {
    /** The type of the record. */
    public static final int TYPE = 1;

    private static final int CLEAN = 2; // A bit of the flags byte, beside Identity.HAS_KEY.

    /** Returns whether the checkpoint is full, and so builds on no other. */
    public boolean isFull() {
        return base == 0;
    }

    /** Returns the header of an equivalent full checkpoint. */
    public CheckpointHeader asFull() {
        return new CheckpointHeader(identity, number, hash, root, 0, clean, failures, runMillis);
    }

    public void write(ByteBuffer to) {
        to.put((byte) (identity.flag() | (clean ? CLEAN : 0)));
        identity.write(to);
        to.putLong(number);
        to.putLong(hash);
        to.putLong(root);
        to.putLong(base);
        to.putLong(failures);
        to.putLong(runMillis);
    }

    /** Returns the data of the record. */
    public byte[] bytes() {
        for (int size = 1 << 8; ; size *= 2) {
            try {
                ByteBuffer to = ByteBuffer.allocate(size);
                write(to);
                return Arrays.copyOf(to.array(), to.position());
            } catch (BufferOverflowException larger) {
                // The name or key is long; retry with a larger buffer.
            }
        }
    }

    /** Reads a header from the data of its record. */
    public static CheckpointHeader read(ByteBuffer from) {
        int flags = from.get();
        return new CheckpointHeader(
                Identity.read(from, flags),
                from.getLong(),
                from.getLong(),
                from.getLong(),
                from.getLong(),
                (flags & CLEAN) != 0,
                from.getLong(),
                from.getLong());
    }
}
