package dev.reknit.runtime.durable.format;

import dev.reknit.runtime.durable.CheckpointHeader;
import java.nio.ByteBuffer;

/**
 * What follows the header of a checkpoint in the log, for those who restore a moment.
 *
 * @param millis when it was taken, in ms since 1970-01-01T00:00Z; 0 if that is not known
 * @param isCopy whether a file has the same checkpoint
 */
public record CheckpointStamp(long millis, boolean isCopy) {
    private static final int BYTES = Long.BYTES + 1;

    public static CheckpointStamp now(boolean isCopy) {
        return new CheckpointStamp(System.currentTimeMillis(), isCopy);
    }

    /** Reads what is left of a record behind the header. */
    public static CheckpointStamp read(ByteBuffer rest) {
        return rest.remaining() < BYTES
                ? new CheckpointStamp(0, false)
                : new CheckpointStamp(rest.getLong(), rest.get() != 0);
    }

    public byte[] behind(CheckpointHeader header) {
        byte[] bytes = header.bytes();
        return ByteBuffer.allocate(bytes.length + BYTES)
                .put(bytes)
                .putLong(millis)
                .put((byte) (isCopy ? 1 : 0))
                .array();
    }
}
