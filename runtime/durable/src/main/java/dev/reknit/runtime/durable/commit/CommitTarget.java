package dev.reknit.runtime.durable.commit;

/**
 * A durable object as seen by a commit. The commit obtains this interface as the listener of the object's lock. Callers
 * must hold that lock.
 */
public interface CommitTarget {
    /** Returns the object's journal. Needs no lock. */
    CallJournal calls();

    /** Returns whether a transaction has constructed the object, and nothing of it is saved yet. */
    boolean isNewInTransaction();

    /** Notes that the journal contains a committed transaction that changed the object. */
    void changedByTransaction();

    /** Notes that the journal contains the outcome of the object's two-phase commit, which was unknown until now. */
    void resolved();
}
