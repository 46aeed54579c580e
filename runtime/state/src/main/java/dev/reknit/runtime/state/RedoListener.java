package dev.reknit.runtime.state;

import java.util.function.Consumer;

/**
 * Writes the changes of a journaled call to the journal, as a redo record. This happens before the call's {@link Scope}
 * ends, so that the call can still be rolled back if the write fails.
 *
 * @hidden Internal; not part of the API.
 */
public interface RedoListener {
    /**
     * Commits the changes of the innermost scope. If this throws, the scope is rolled back.
     *
     * @param from where the entries of the scope begin, for {@link UndoLog#changedSince}
     */
    void commit(UndoLog log, int from);

    /**
     * Prepares for the rollback of a scope that encloses a commit. The object's lock may not be held.
     *
     * @param restored names the objects that the rollback will restore; valid during this call only
     * @return the task that commits the restored state, to be run after the rollback; it does not throw
     */
    Runnable compensate(UndoLog log, Consumer<ChangedObjects> restored);

    /** Called if such a rollback has thrown, so that the restored objects are unknown. The lock may not be held. */
    default void compensationFailed() {}
}
