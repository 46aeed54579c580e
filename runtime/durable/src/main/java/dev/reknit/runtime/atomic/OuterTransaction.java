package dev.reknit.runtime.atomic;

import dev.reknit.runtime.internal.Internal;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An external transaction, such as that of a database, whose commit decides whether an {@link AtomicUnit} commits. If
 * the transaction began before the first atomic call, it ends the unit. Otherwise it belongs to that call, and ends
 * with the call. Not thread-safe.
 *
 * <p>While the unit runs, {@link #enterCall} and {@link #leaveCall} enclose each nested call. To commit, the unit
 * calls:
 *
 * <ol>
 *   <li>{@link #elect}, and {@link #begin} on the result. If that returns false, the remaining steps are skipped.
 *   <li>{@link #announce}, once the other participants have begun to prepare.
 *   <li>{@link #decide} and {@link #awaitDecision}, once they are prepared.
 *   <li>{@link #finished}, once they have committed. Like the second step, this is skipped if there are no others.
 * </ol>
 *
 * @hidden Internal; not part of the API.
 */
public interface OuterTransaction extends Participant {
    /** Counts the writes so far that can only be rolled back with the whole transaction. */
    long changes();

    /** Returns whether the application has rolled this transaction back during the running atomic call. */
    default boolean hasRolledBack() {
        return false;
    }

    /** Returns whether this transaction surrounds the unit, and the running code has opted out of it. */
    default boolean isSuspended() {
        return false;
    }

    /** Returns why changes cannot commit, if an inner transaction has suspended this one; otherwise null. */
    @Internal
    default @Nullable String innerTransactionRefusal() {
        return null;
    }

    /**
     * Attaches the pending atomic unit to a transaction that began before the atomic call, and that must end the unit.
     */
    void attach(PendingUnit unit);

    /** Called at the start of a nested call: an atomic call whose failure does not end the unit. */
    default void enterCall() {}

    /**
     * Called when the nested call has failed without {@link #changes}. Rolls back its other statements, or counts them
     * as a change.
     */
    default void rollBackQueries() {}

    /** Called when the nested call has ended. */
    default void leaveCall() {}

    /**
     * Returns the transaction that is to decide, if the unit has used several databases.
     *
     * @throws RuntimeException as {@link #begin}
     */
    default OuterTransaction elect(AtomicUnit unit) {
        return this;
    }

    /**
     * Reports that the outermost atomic call inside this transaction has returned or thrown. Not called if the
     * transaction belongs to that call.
     */
    void returned();

    /**
     * Begins the commit of the unit. The transaction decides if it has written anything.
     *
     * @param others the participants that will prepare; may be empty
     * @return false if it has written nothing; it has then ended, and one of the others decides
     * @throws RuntimeException if it cannot be committed; the unit is rolled back
     */
    boolean begin(AtomicUnit unit, List<Participant> others);

    /**
     * Writes the decision record in this transaction, while the others prepare. Not called if there are none.
     *
     * @throws RuntimeException as {@link #begin}
     */
    default void announce(AtomicUnit unit, List<Participant> others) {}

    /** Reports that all other participants have committed. */
    void finished(AtomicUnit unit, List<Participant> others);
}
