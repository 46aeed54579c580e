package dev.reknit.runtime.atomic;

/**
 * An {@link AtomicUnit} that stays open after its calls have returned, until the enclosing {@link OuterTransaction}
 * commits or rolls back. Only its own thread may end it.
 *
 * @hidden Internal; not part of the API.
 */
public interface PendingTransaction {
    /** Returns the object transaction. */
    AtomicUnit transaction();

    /**
     * Returns whether the object transaction can end now: the current thread is the object transaction's thread, and no
     * call is running that may still roll back by itself.
     */
    boolean isFree();

    /**
     * Commits the object transaction together with the transaction.
     *
     * @throws RuntimeException if both were rolled back, or the outcome is unknown; the message says which
     */
    void commit();

    /** Rolls back the object transaction and the transaction. */
    void rollBack();
}
