package dev.reknit.runtime.state;

import dev.reknit.runtime.event.Site;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Connects the checkpointed calls on one object to the code that stores or replicates it. The listener is attached to
 * the object's {@link InstanceLock}. It is notified when calls begin, commit and roll back, and answers questions about
 * the object's state. The package description defines the {@linkplain dev.reknit.runtime.state terms}.
 *
 * <p>An outermost call on the object, outside a transaction, notifies the listener in this order:
 *
 * <ol>
 *   <li>{@link #entering}, before it takes the lock.
 *   <li>{@link #changedSoFar} and {@link #committedWithin}, around nested journaled calls.
 *   <li>{@link #handedOut}, if it returns an untracked object.
 *   <li>{@link #committed}, unless it was rolled back, is read-only, or has logged nothing.
 *   <li>{@link #leaving}, before it releases the lock.
 *   <li>If it has committed within a call on another object: {@link #rolledBack} if that call is rolled back, and
 *       {@link #settled} in either case.
 * </ol>
 *
 * <p>A transaction collects its changes itself, so its calls do not invoke {@link #committed}. The methods that
 * return a value are questions, which have no fixed place in this order.
 *
 * @hidden Internal; not part of the API.
 */
public interface CommitListener {
    /**
     * Called when an outermost call on the object has ended with entries in the undo log. Its changes are final, unless
     * an enclosing scope on another object rolls them back. Runs on the calling thread, with the object's lock held.
     * Must not throw.
     *
     * @param log contains the entries of the call, and of enclosing calls
     * @param from the position of the call's first entry, for {@link UndoLog#changedSince}
     * @param settled true if there is no enclosing scope; otherwise {@link #settled} is called when the last one has
     *     ended
     */
    void committed(UndoLog log, int from, boolean settled);

    /**
     * Like {@link #committed}, for a {@linkplain UndoLog#beginReplayable replayable} call that is nested in another
     * call on the object. The outer call will report these changes again.
     *
     * @param settled true if no scope on another object encloses the calls
     */
    default void committedWithin(UndoLog log, int from, boolean settled) {}

    /**
     * Called while a call on the object is still running, before a nested replayable call that may depend on its
     * changes. The conditions of {@link #committed} apply.
     *
     * @param changes enumerates the changes that were not yet reported
     */
    default void changedSoFar(Consumer<ChangedObjects> changes) {}

    /**
     * Called when all scopes that enclosed a reported call have ended. Runs without the object's lock. Must not throw.
     */
    void settled();

    /**
     * Called when an enclosing scope rolls back a call that was {@linkplain #committed reported}. Runs on the calling
     * thread, without the object's lock. Must not throw.
     */
    void rolledBack();

    /**
     * Called before a thread that has no call open on the object waits for its lock. An exception reaches the caller,
     * and prevents the call.
     *
     * @param site the method that is called
     */
    default void entering(Site site) {}

    /** Returns whether a call on the object joins the database transaction of its thread, as an atomic call does. */
    default boolean joinsTransactions() {
        return false;
    }

    /**
     * Begins a transaction of objects within the database transaction of this thread, if there is one. Called before a
     * call that is not yet in a transaction of objects, if the object {@link #joinsTransactions}. An exception prevents
     * the call.
     */
    default void joinTransaction(CheckpointGate method) {}

    /**
     * Called when an outermost call on the object, or a transaction, is about to release the object's lock.
     * {@code readDurability} says whether the caller then waits for earlier calls to become durable. Must not block.
     *
     * @param site the method that was called; null for a transaction
     */
    default void leaving(ReadDurability readDurability, @Nullable Site site) {}

    /**
     * Called when a call returns an untracked object that may be a part of the state. Runs with the object's lock held.
     */
    default void handedOut(Object result) {}

    /**
     * Returns whether the current call should copy, for a rollback, those of its arguments that are untracked parts of
     * the state. {@link #mayHave} identifies them. Called with the object's lock held.
     */
    default boolean restoresArguments() {
        return false;
    }

    /** Returns whether an object may be a part of the state. Called with the object's lock held. */
    default boolean mayHave(Object part) {
        return false;
    }

    /** Returns the parts of the state, for {@link TouchLog}; null if calls should not search for unlogged changes. */
    default @Nullable StateParts parts() {
        return null;
    }

    /**
     * Returns whether the object is replicated. If so, a thread that has a scope open on the object must not wait for
     * the object's calls.
     */
    default boolean isReplicated() {
        return false;
    }

    /** Returns whether a scope on the object belongs to no call, and only lets a replica roll back several calls. */
    default boolean isTrial(Scope scope) {
        return false;
    }

    /**
     * Returns whether the log entries from a position on count as a change. Asked before a call is rejected for its
     * changes, and for a call that has joined a transaction. Must not throw.
     */
    default boolean isChanged(UndoLog log, int from) {
        return true;
    }

    /**
     * Returns whether a complete rollback of the current call publishes an event. A replica publishes none for a call
     * from another process. Called with the object's lock held.
     */
    default boolean reportsRollback() {
        return true;
    }

    /**
     * Returns whether the log entries from a position on change the object's own state, which a read-only call must not
     * do. Unlike {@link #isChanged}, the default assumes no change. Must not throw.
     */
    default boolean isStateChanged(UndoLog log, int from) {
        return false;
    }

    /** Returns the change tracker of the object's state, or null if it has none. */
    default @Nullable ChangeTracker changeTracker() {
        return null;
    }
}
