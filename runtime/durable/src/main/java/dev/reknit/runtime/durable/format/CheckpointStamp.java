package dev.reknit.runtime.durable.format;

import dev.reknit.runtime.durable.pack.CheckpointHeader;
import dev.reknit.runtime.journal.records.JournalRecord;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The timestamp that follows the header of a checkpoint in the journal, for point-in-time restores.
 *
 * @param millis when the checkpoint was taken, in milliseconds since the epoch; 0 if unknown
 * @param isCopy whether a file has the same checkpoint
 */
public record CheckpointStamp(long millis, boolean isCopy) {
    private static final int BYTES = Long.BYTES + 1;

    public static CheckpointStamp now(boolean isCopy) {
        return new CheckpointStamp(System.currentTimeMillis(), isCopy);
    }

    /** Reads the rest of a record after the header. */
    private static CheckpointStamp read(ByteBuffer rest) {
        return rest.remaining() < BYTES
                ? new CheckpointStamp(0, false)
                : new CheckpointStamp(rest.getLong(), rest.get() != 0);
    }

    /** Returns the bytes of a header, followed by this stamp. */
    public byte[] behind(CheckpointHeader header) {
        byte[] bytes = header.bytes();
        return ByteBuffer.allocate(bytes.length + BYTES)
                .put(bytes)
                .putLong(millis)
                .put((byte) (isCopy ? 1 : 0))
                .array();
    }

    /** Returns the stamp in the first journal record of a checkpoint. */
    public static CheckpointStamp of(JournalRecord.CheckpointPart first) {
        ByteBuffer data = first.data().duplicate();
        CheckpointHeader.read(data); // Skips the header.
        return read(data);
    }

    /** Returns the time of any record, including checkpoints and removals; 0 if it has none. */
    public static long millisOf(JournalRecord record) {
        if (record instanceof JournalRecord.CheckpointPart part) {
            return part.part().isFirst() ? of(part).millis() : 0;
        }
        List<DirectoryItem> items = DirectoryItem.in(record);
        return items.isEmpty() ? record.millis() : items.get(0).millis();
    }
}
