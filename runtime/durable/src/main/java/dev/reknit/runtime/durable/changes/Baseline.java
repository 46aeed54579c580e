package dev.reknit.runtime.durable.changes;

/**
 * The saved state that the next record of an object builds on. Guarded by the object's lock, unless stated otherwise.
 *
 * <p>While a checkpoint file is being written, records build on the state before it, since the write may fail.
 */
public final class Baseline {
    /** Stands for no position. */
    public static final long NONE = -1;

    private enum State {
        /** The store has nothing of the object. The next record has the whole state, even if nothing has changed. */
        CONSTRUCTED,

        /** The saved state does not match the object's table of parts. The next record has the whole state. */
        DETACHED,

        /** Every change since {@link #position} is tracked. */
        SAVED
    }

    private volatile State state = State.DETACHED;

    /** {@link #NONE} unless the state is {@code SAVED}. */
    private long position = NONE;

    /** The position of a file that is durable, until {@link #adoptFile} takes it. */
    private volatile long writtenFile = NONE;

    /** Whether the saved state has changes that a call on another object may still roll back. */
    private volatile boolean provisional;

    /** Whether a record is newer than the file that was encoded last. */
    private boolean loggedSinceFile;

    public long position() {
        return position;
    }

    boolean isSaved() {
        return position != NONE;
    }

    /** Returns whether the store may have nothing of the object. Called by any thread. */
    public boolean isConstructed() {
        return state == State.CONSTRUCTED;
    }

    /** Called by any thread. */
    boolean isProvisional() {
        return provisional;
    }

    void setProvisional(boolean now) {
        if (provisional != now) { // Every commit gets here, and a volatile write is expensive.
            provisional = now;
        }
    }

    public void constructed() {
        position = NONE;
        state = State.CONSTRUCTED;
    }

    /** Builds on a position from now on; with {@link #NONE}, on nothing. */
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

    void logged(long record) {
        moveTo(record);
        loggedSinceFile = true;
    }

    void fileEncoded() {
        loggedSinceFile = false;
    }

    /** Called without the lock, by the thread that writes checkpoints. */
    void fileWritten(long file) {
        writtenFile = file;
    }

    public boolean hasWrittenFile() {
        return writtenFile != NONE;
    }

    /**
     * Builds on the file that was written, unless a record is newer.
     *
     * @return whether no reader can apply later records without that file
     */
    boolean adoptFile() {
        long file = writtenFile;
        writtenFile = NONE;
        boolean isAhead = file > position;
        if (!loggedSinceFile) {
            moveTo(file);
        }
        return isAhead;
    }
}
