package dev.reknit.runtime.internal;

/**
 * A savepoint of the objects in a transaction. It lasts until it is released or rolled back, or until the call around
 * it ends. For the thread of the transaction.
 */
public interface UndoPoint {
    /** Returns whether this savepoint has not ended. */
    boolean isOpen();

    /**
     * Undoes the changes since this savepoint, and ends it and all later ones.
     *
     * @return false if it has ended, if a call that began after it is still running, or if an object was not restored
     */
    boolean rollBack();

    /** Ends this savepoint and all later ones, and keeps the changes. Does nothing while a later call is running. */
    void release();

    /**
     * Copies the untracked parts that the transaction has obtained before this new savepoint, if a shared store lets
     * code without barriers edit them. Returns whether there are any; no progress of the transaction shows such an edit.
     */
    boolean copyPartsInUse();
}
