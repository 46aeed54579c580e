package dev.reknit.runtime.durable.checkpoint;

/**
 * Compares the changes that one object has logged since its last checkpoint file with the size of its state. Both the
 * running program and recovery hold these changes in memory, including objects that have left the state since.
 */
public final class LogVolume {
    private static final long LIMIT = Math.min(64L << 20, Runtime.getRuntime().maxMemory() / 16);

    /** Each process that acquires an object of a shared store reads its whole log. */
    private static final long SHARED_LIMIT = 8 << 10;

    /** The memory that recovery needs for a record besides its changes. */
    private static final int RECORD_OVERHEAD = 64;

    private static final int SMALL = 1 << 16;

    private volatile long stateBytes;
    private long bytes;
    private long records;

    /** Sets the size of the state, as its checkpoint files show it. Called by any thread. */
    public void stateBytes(long size) {
        stateBytes = size;
    }

    public long stateBytes() {
        return stateBytes;
    }

    public void add(long moreRecords, long moreBytes) {
        records += moreRecords;
        bytes += moreBytes;
    }

    public void reset() {
        records = 0;
        bytes = 0;
    }

    /** Returns whether a full checkpoint is cheaper than to remember the changed parts for an incremental one. */
    public boolean exceedsState() {
        return bytes > 2 * stateBytes + SMALL;
    }

    /** Returns whether a checkpoint is due, so that recovery fits into the heap. */
    boolean needsCheckpoint(boolean isShared) {
        return bytes + records * RECORD_OVERHEAD > Math.max(isShared ? SHARED_LIMIT : LIMIT, stateBytes);
    }
}
