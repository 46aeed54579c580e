package dev.reknit.runtime.durable.changes;

/**
 * The last saved state of a durable object. The object's next journal record holds only the changes since that state.
 * Guarded by the object's lock, unless stated otherwise.
 *
 * <p>While a checkpoint file is being written, records still build on the previous saved state, since the write may
 * fail.
 *
 * <p>A record moves the baseline at once, by {@link #logged}. A file takes three steps: {@link #fileEncoded} with the
 * lock, {@link #fileWritten} without it, and {@link #adoptFile} by a later holder of the lock. If a record was logged
 * between the first and the last step, it is newer than the file, and remains the baseline.
 */
public final class Baseline {
    /** Stands for no position. */
    public static final long NONE = -1;

    private enum State {
        /**
         * The store has no data of the object. The next record contains the whole state, even if nothing has changed.
         */
        CONSTRUCTED,

        /** The saved state does not match the object's table of parts. The next record has the whole state. */
        DETACHED,

        /** Every change since {@link #position} is tracked. */
        SAVED
    }

    private volatile State state = State.DETACHED;

    /** The journal position of the saved state; {@link #NONE} unless the state is {@code SAVED}. */
    private long position = NONE;

    /** The position of a durable checkpoint file, until {@link #adoptFile} adopts the file. */
    private volatile long writtenFile = NONE;

    /**
     * Whether the saved state has changes that a call on another object may still roll back. {@link PendingChanges}
     * sets it with each save, and reads it after such a rollback.
     */
    private volatile boolean provisional;

    /** Whether a record is newer than the file that was encoded last. */
    private boolean loggedSinceFile;

    public long position() {
        return position;
    }

    boolean isSaved() {
        return position != NONE;
    }

    /** Returns whether the store may have no data of the object. Called by any thread. */
    public boolean isConstructed() {
        return state == State.CONSTRUCTED;
    }

    /**
     * Returns whether the saved state has changes that a call on another object may still roll back. Called by any
     * thread.
     */
    boolean isProvisional() {
        return provisional;
    }

    void setProvisional(boolean now) {
        // Write only on a change, because every commit runs this code and a volatile write is expensive.
        if (provisional != now) {
            provisional = now;
        }
    }

    /** Notes that the store has no data of the object yet. */
    public void constructed() {
        position = NONE;
        state = State.CONSTRUCTED;
    }

    /** Makes later records build on the state at a position, or on no state if the position is {@link #NONE}. */
    void moveTo(long saved) {
        position = saved;
        State next = saved == NONE ? State.DETACHED : State.SAVED;
        if (state != next) {
            state = next;
        }
    }

    /** Notes that a record with the whole state was encoded, but not written. */
    void detach() {
        if (isSaved()) {
            moveTo(NONE);
        }
    }

    void logged(long recordPosition) {
        moveTo(recordPosition);
        loggedSinceFile = true;
    }

    void fileEncoded() {
        loggedSinceFile = false;
    }

    /**
     * Records the position of a durable checkpoint file. Called without the lock, by the thread that writes
     * checkpoints.
     */
    void fileWritten(long file) {
        writtenFile = file;
    }

    public boolean hasWrittenFile() {
        return writtenFile != NONE;
    }

    /**
     * Makes later records build on the file that was written, unless a record is newer than the file.
     *
     * @return whether the file is ahead of the journal: its position is after that of the previous baseline, so readers
     *     of later records must have the file. A newer record has normally moved the baseline past the file
     */
    boolean adoptFile() {
        long file = writtenFile;
        writtenFile = NONE;
        boolean isAheadOfJournal = file > position;
        if (!loggedSinceFile) {
            moveTo(file);
        }
        return isAheadOfJournal;
    }
}
