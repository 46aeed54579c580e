package dev.reknit.runtime.durable.changes;

/**
 * Decides when an object has journaled so many changes, relative to the size of its state, that it needs a checkpoint.
 * This bounds memory: both the running application and recovery hold the changes since the last checkpoint file,
 * including objects that have left the state since.
 *
 * <p>{@link #bytes} and {@link #records} count the object's journal records since the last {@link #reset}. An object
 * with files is reset when a file is encoded, and {@link #needsCheckpoint} says when the next is due. A small object
 * that is kept in packs gets no files. It logs its whole state again when {@link #needsImage} says so, and is reset
 * then. The decisions about files therefore compare with {@link #fileBytes}, and those about packs with {@link
 * #stateBytes()}.
 */
public final class LogVolume {
    private static final long LOCAL_LIMIT =
            Math.min(64L << 20, Runtime.getRuntime().maxMemory() / 16);

    /**
     * The limit for an object in a shared store. It is low because each process that loads the object reads its whole
     * journal.
     */
    private static final long SHARED_LIMIT = 8 << 10;

    /** The limit for such an object while it is changed many times a second. */
    private static final long BUSY_LIMIT = 256 << 10;

    /** The memory that recovery needs for a record besides its changes. */
    private static final int RECORD_OVERHEAD = 64;

    private static final int FULL_CHECKPOINT_SLACK = 1 << 16;

    /** The state size below which an object is stored in a pack, a file that it shares with other objects. */
    public static final int PACKED_BYTES = 1 << 20;

    /**
     * The journal bytes that are allowed on top of the size-dependent limit before the whole state is logged again. For
     * a tiny state, this is about 200 records.
     */
    private static final int IMAGE_SLACK = 16 << 10;

    /** The size of the state as its checkpoint files show it, which decides when the next file is due. */
    private volatile long fileBytes;

    /**
     * The size of the last <i>image</i>, a copy of the whole state in the journal, if that copy is newer than the last
     * checkpoint file; otherwise 0.
     */
    private volatile long imageBytes;

    private long bytes;
    private long records;

    /** Sets the size of the state, as its checkpoint files show it. Called by any thread. */
    public void stateBytes(long size) {
        fileBytes = size;
    }

    /** Returns the size of the last whole state that was saved. */
    public long stateBytes() {
        return imageBytes != 0 ? imageBytes : fileBytes;
    }

    /**
     * Returns {@link #stateBytes} and a share of the later changes, many of which overwrite each other. Needs no lock.
     */
    public long estimatedStateBytes() {
        return stateBytes() + bytes / 4;
    }

    /** Records the size of a whole state that was written to the journal. */
    public void setImageBytes(long size) {
        imageBytes = size;
    }

    /** Returns whether the state and the changes logged since it was saved are small enough for a pack. */
    public boolean isSmall() {
        return stateBytes() < PACKED_BYTES && bytes < 4L * PACKED_BYTES;
    }

    /**
     * Returns whether the whole state should be logged again, because loading the object would read many more bytes
     * than the state has.
     */
    public boolean needsImage() {
        return recoveryBytes() > 3 * stateBytes() + IMAGE_SLACK;
    }

    /** Returns the memory that recovery needs for the records since the last {@link #reset}. */
    private long recoveryBytes() {
        return bytes + records * RECORD_OVERHEAD;
    }

    /** Returns whether the logged changes are so large that compaction would be expensive. */
    public boolean isLarge() {
        return bytes > PACKED_BYTES;
    }

    public void add(long moreRecords, long moreBytes) {
        records += moreRecords;
        bytes += moreBytes;
    }

    public void reset() {
        imageBytes = 0;
        records = 0;
        bytes = 0;
    }

    /**
     * Returns whether a full checkpoint is cheaper than remembering the changed parts for an incremental checkpoint.
     */
    public boolean favorsFullCheckpoint() {
        return bytes > 2 * fileBytes + FULL_CHECKPOINT_SLACK;
    }

    /** Returns whether the checkpoint of an object in a shared store must not be postponed any longer. */
    public boolean isOverdue() {
        return recoveryBytes() > Math.max(BUSY_LIMIT, fileBytes);
    }

    /** Returns whether a checkpoint is due, so that recovery fits into the heap. */
    public boolean needsCheckpoint(boolean isShared) {
        return recoveryBytes() > Math.max(isShared ? SHARED_LIMIT : LOCAL_LIMIT, fileBytes);
    }

    /** Counts a record that was appended to the journal. */
    void addRecord(EncodedCheckpoint record, ChangeListener listener) {
        if (record.base() == 0) { // The record has the whole state.
            if (listener.isPacked()) {
                reset();
            }
            setImageBytes(record.records().chunkBytes());
        }
        add(1, record.records().chunkBytes());
    }
}
