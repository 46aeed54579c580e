package dev.reknit.runtime.atomic;

/**
 * An {@link AtomicUnit} that stays open after its calls have returned, until the enclosing {@link OuterTransaction}
 * commits or rolls back. Only its own thread may end it.
 *
 * @hidden Internal; not part of the API.
 */
public interface PendingTransaction {
    /** Returns the unit. */
    AtomicUnit unit();

    /**
     * Returns whether the unit can end now: the current thread is the unit's thread, and no call is running that may
     * still roll back by itself.
     */
    boolean isFree();

    /**
     * Commits the unit together with the transaction.
     *
     * @throws RuntimeException if both were rolled back, or the outcome is unknown; the message says which
     */
    void commit();

    /** Rolls back the unit and the transaction. */
    void rollBack();
}
