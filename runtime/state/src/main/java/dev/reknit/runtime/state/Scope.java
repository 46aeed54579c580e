package dev.reknit.runtime.state;

import org.jspecify.annotations.Nullable;

/**
 * One call of a checkpointed method, from its entry to its end. Exactly one of the methods that end it is
 * called, once, on the thread that {@linkplain CheckpointGate#open opened} the scope; none of them
 * throws, but for those of calls that returned on an object which may not be changed any more: what they changed is taken back then.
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
        public void succeeded(@Nullable Object result, HeldLocks unit) {}

        @Override
        public void committed(HeldLocks unit) {}
    };

    Scope() {}

    /** Where the body logs what it changes; null if the call is not guarded. Does not end the scope. */
    public abstract @Nullable UndoLog log();

    /**
     * The body threw. Restores the state if the failure is one to restore for, and ends the scope;
     * the caller throws the failure on. What could not be restored is attached to it as a
     * suppressed {@link dev.reknit.StateRestoreException}.
     */
    public abstract void failed(Throwable failure);

    /** Rolls back a trial, without an event, and ends the scope. Returns whether everything was restored. */
    public boolean rollBack() {
        failed(new IllegalStateException("the changes were a trial"));
        return false;
    }

    /** The body of a durable object's method returned an object, which the caller may change later. Does not end the scope. */
    public void returning(@Nullable Object result) {}

    /** The body returned: ends the scope and leaves the state as it is. */
    public abstract void succeeded();

    /**
     * The body of a method whose results another policy judges returned. Restores the state if
     * {@code Retry.on} or {@code Redundant.accept} rejects the result, since the method, or an
     * alternate, is then to start from the state that the call found; ends the scope.
     */
    public abstract void succeeded(@Nullable Object result);

    /**
     * The same for the outermost method of an atomic unit, which is {@linkplain HeldLocks#commit committed} before the scope ends, unless the result is
     * rejected.
     *
     * @throws RuntimeException what kept it from being committed; all that it changed is as it was
     */
    public abstract void succeeded(@Nullable Object result, HeldLocks unit);

    /**
     * The transaction around an atomic unit commits. The same as {@link #succeeded(Object, HeldLocks)}, but there is no result.
     *
     * @throws RuntimeException what kept it from being committed; all that it changed is as it was
     */
    public abstract void committed(HeldLocks unit);

    /**
     * As {@link #succeeded(Object)} for a journaled call, whose changes are committed before the scope ends.
     *
     * @throws RuntimeException if they cannot be committed; they are rolled back then
     */
    public void commit(@Nullable Object result, RedoListener journal) {
        succeeded(result);
    }
}
