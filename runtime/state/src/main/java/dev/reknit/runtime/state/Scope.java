package dev.reknit.runtime.state;

import org.jspecify.annotations.Nullable;

/**
 * One call of a checkpointed method, from entry to exit. The thread that {@linkplain CheckpointGate#open opened} the
 * scope calls exactly one of the methods that end it, once. Those methods throw only where documented, or if the call
 * has changed an object that no longer accepts changes; in that case the call is rolled back.
 *
 * @hidden Linkage for woven code; not part of the API.
 */
public abstract class Scope {
    /** The scope of a call that is not guarded. */
    static final Scope UNGUARDED = new Scope() {
        @Override
        public @Nullable UndoLog log() {
            return null;
        }

        @Override
        public void failed(Throwable failure) {}

        @Override
        public void succeeded() {}

        @Override
        public void succeeded(@Nullable Object result) {}

        @Override
        public void succeeded(@Nullable Object result, HeldLocks transaction) {}

        @Override
        public void committed(HeldLocks transaction) {}
    };

    Scope() {}

    /** Returns the log for the body's changes, or null if the call is not guarded. Does not end the scope. */
    public abstract @Nullable UndoLog log();

    /**
     * Ends the scope after the body has thrown, and rolls back if the exception calls for that. The caller rethrows the
     * exception. Parts that could not be restored are attached to it as a suppressed
     * {@link dev.reknit.StateRestoreException}.
     */
    public abstract void failed(Throwable failure);

    /**
     * Rolls back the changes of a call that ran only as a trial, without publishing an event, and ends the scope.
     * Returns whether everything was restored.
     */
    public boolean rollBack() {
        failed(new IllegalStateException("the changes were a trial"));
        return false;
    }

    /**
     * Throws if the testkit's {@code assertRollsBack} fails the call; the caller then proceeds as if the body had
     * thrown. Needed only by code that begins to commit before it ends the scope.
     */
    public void bodyReturned() {}

    /** Notes the result of a durable object's method, which the caller may change later. Does not end the scope. */
    public void returning(@Nullable Object result) {}

    /** Ends the scope after the body has returned, and keeps its changes. */
    public abstract void succeeded();

    /**
     * Ends the scope of a method whose result another policy tests. Rolls back if {@code Retry.on} or
     * {@code Redundant.accept} rejects the result, so that the next attempt or alternate starts from the original
     * state.
     */
    public abstract void succeeded(@Nullable Object result);

    /**
     * Like {@link #succeeded(Object)}, for the outermost method of a transaction, which is {@linkplain HeldLocks#commit
     * committed} before the scope ends unless the result is rejected.
     *
     * @throws RuntimeException if the commit fails; all changes are rolled back then
     */
    public abstract void succeeded(@Nullable Object result, HeldLocks transaction);

    /**
     * Like {@link #succeeded(Object, HeldLocks)}, without a result. Called when an enclosing external transaction
     * commits.
     *
     * @throws RuntimeException if the commit fails; all changes are rolled back then
     */
    public abstract void committed(HeldLocks transaction);

    /**
     * As {@link #succeeded(Object)} for the replay of a command. A command whose result a fallback has replaced is in
     * the journal only if it has kept its changes.
     */
    public void replayed(@Nullable Object result) {
        succeeded(result);
    }

    /**
     * As {@link #succeeded(Object)} for a journaled call, whose changes are committed before the scope ends.
     *
     * @throws RuntimeException if they cannot be committed; they are rolled back then
     */
    public void commit(@Nullable Object result, RedoListener journal) {
        succeeded(result);
    }
}
