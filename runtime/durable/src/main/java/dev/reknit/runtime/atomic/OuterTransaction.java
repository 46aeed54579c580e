package dev.reknit.runtime.atomic;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The database transaction in which an {@code @Atomic} call runs. The call's {@link AtomicUnit} commits its objects
 * exactly if this transaction commits: in two-phase commit, this is the participant that decides. Not thread-safe.
 *
 * <p>There are two kinds:
 *
 * <ul>
 *   <li>An <i>own</i> transaction is begun within the outermost atomic call, and commits when that call returns.
 *   <li>A <i>surrounding</i> transaction was begun earlier by the application, for example by {@code @Transactional}.
 *       The object transaction then stays open after its calls have returned, until the application ends the
 *       transaction.
 * </ul>
 *
 * <p>The methods stand in the order in which the object transaction calls them.
 *
 * @hidden Internal; not part of the API.
 */
public interface OuterTransaction extends Participant {
    // ---- while atomic calls run

    /** Hands an open object transaction to this surrounding transaction, which must commit it or roll it back. */
    void attach(PendingTransaction unit);

    /**
     * Called at the start of a nested call: an atomic call that can fail without ending the object transaction. That is
     * a call within another atomic call, or any atomic call in a surrounding transaction.
     */
    default void enterCall() {}

    /**
     * Returns the number of writes so far that only a rollback of the whole transaction can undo. The object
     * transaction compares the numbers before and after a failed nested call, to see whether it can roll back that call
     * alone.
     */
    long changes();

    /**
     * Called if a nested call has failed, and {@link #changes} has not grown. Rolls back the other statements of that
     * call, such as its queries. If that is impossible, counts them in {@link #changes}.
     */
    default void rollBackQueries() {}

    /** Called when a nested call has returned or thrown. */
    default void leaveCall() {}

    /** Called when no atomic call is left running in this surrounding transaction. Not called for an own one. */
    void returned();

    // ---- what the application has done to the transaction

    /** Returns whether the application has rolled this transaction back during the running atomic call. */
    default boolean hasRolledBack() {
        return false;
    }

    /** Returns whether this is a surrounding transaction that the running code has suspended. */
    default boolean isSuspended() {
        return false;
    }

    /** Returns why changes cannot commit, if an inner transaction has suspended this one; otherwise null. */
    default @Nullable String innerTransactionRefusal() {
        return null;
    }

    // ---- committing

    /**
     * Step 1: returns the transaction that is to decide. It is another one only if the object transaction has used
     * several databases. The remaining steps are called on the result.
     *
     * @throws RuntimeException if the object transaction cannot be committed; it is rolled back
     */
    default OuterTransaction elect(AtomicUnit unit) {
        return this;
    }

    /**
     * Step 2: begins the commit. Only a transaction that has written something decides.
     *
     * @param others the participants that will prepare; may be empty
     * @return false if this transaction has written nothing. It has then ended, one of the others decides, and the
     *     remaining steps are skipped
     * @throws RuntimeException if the object transaction cannot be committed; it is rolled back
     */
    boolean begin(AtomicUnit unit, List<Participant> others);

    /**
     * Step 3, skipped without other participants: writes the decision record in this transaction, while they prepare.
     * Once they are prepared, {@link #decide} and {@link #awaitDecision} commit this transaction.
     *
     * @throws RuntimeException if the object transaction cannot be committed; it is rolled back
     */
    default void announce(AtomicUnit unit, List<Participant> others) {}

    /** Step 4, skipped without other participants: reports that they have committed too. */
    void finished(AtomicUnit unit, List<Participant> others);
}
