package dev.reknit.runtime.state;

import dev.reknit.StateRestoreException;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.RuntimeCode;
import dev.reknit.runtime.event.Site;
import dev.reknit.runtime.state.copy.RestoreFailure;
import dev.reknit.runtime.state.reserve.HeapReserve;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a half-undone call from being committed, after its rollback has thrown, as for a lack of heap or stack. A
 * rollback that ends with {@link RestoreFailure}s has not failed in this sense. Each undo log has one instance.
 *
 * <p>The remaining entries pass to the enclosing scopes, none of which can commit until one has rolled them back. A
 * durable object whose lock is released before that is {@linkplain ChangeTracker#rollbackFailed abandoned}. Only
 * reporting depends on free heap, and the thread's next call repeats it if necessary.
 */
final class FailedRollback implements ChangedObjects, Consumer<InstanceLock> {
    /** Initialized in advance: a class whose initializer runs out of heap can never be used again. */
    private static final RuntimeCode CODE = RuntimeCode.ROLLBACK_FAILED;

    private final UndoLog log;

    /** The error that has stopped a rollback; null if no entries of a failed rollback remain. */
    private @Nullable Throwable cause;

    /** The depth of the scope that has these entries now. */
    private int depth;

    private @Nullable Site unreportedSite;
    private @Nullable Throwable unreportedCause;

    FailedRollback(UndoLog log) {
        this.log = log;
    }

    /** Rolls a scope back with the {@link HeapReserve}, and returns the parts that were not restored. */
    List<RestoreFailure> undo(LogScope scope, boolean handsOver) {
        HeapReserve.beginRollback();
        try {
            List<RestoreFailure> failures = new ArrayList<>(0);
            log.reach.spareOthers(scope);
            log.threads.rollBack(scope, failures, handsOver);
            if (isPendingIn(scope)) {
                cause = null;
            }
            return failures;
        } catch (Throwable error) {
            failed(scope, error);
            scope.compensations.rollbackFailed();
            throw error;
        } finally {
            HeapReserve.endRollback();
        }
    }

    /** Notes that a scope has changes which should have been rolled back. */
    void failed(LogScope scope, Throwable error) {
        depth = cause == null ? scope.depth : Math.min(depth, scope.depth);
        cause = error;
    }

    boolean isPendingIn(LogScope scope) {
        return cause != null && depth >= scope.depth;
    }

    /**
     * Throws if a commit could include the changes of a failed call, and then rolls back the transaction's
     * participants.
     */
    void checkCommit(@Nullable HeldLocks transaction) {
        if (cause != null) {
            if (transaction != null) {
                transaction.rollBack();
            }
            throw new StateRestoreException(
                    "The call cannot commit, because a nested call has failed and could not be rolled back."
                            + " Let that failure propagate, and give the JVM more heap or stack",
                    cause);
        }
    }

    /** Passes the entries on as a scope ends. Returns true if they are given up, because no scope encloses it. */
    boolean ending(LogScope scope, @Nullable InstanceLock lock) {
        if (!isPendingIn(scope)) {
            return false;
        }
        Throwable error = cause;
        depth = scope.depth - 1;
        if (scope.depth == 0) {
            cause = null;
        }
        HeldLocks transaction = log.transaction();
        CommitListener listener = scope.listener();
        // The enclosing scope of a replicated call publishes its effects before it commits.
        boolean exposesState =
                listener != null && transaction == null && (scope.heldBefore == 0 || listener.isReplicated());
        if (scope.depth == 0 || exposesState) {
            unreportedSite = scope.plan == null ? null : scope.plan.site();
            unreportedCause = error;
            if (lock != null) {
                accept(lock);
            } else if (transaction != null) {
                transaction.forEachLock(this);
            }
            abandonOtherOwners(scope);
        }
        return scope.depth == 0;
    }

    private void abandonOtherOwners(LogScope scope) {
        try {
            if (scope.depth == 0) {
                log.changedSince(0, this);
            }
        } catch (VirtualMachineError exhausted) {
            // The scope must end. Writes to an object that the call has not locked are not isolated in any case.
        }
    }

    @Override
    public void accept(InstanceLock lock) {
        abandon(lock.changeTracker());
    }

    @Override
    public void changed(Object object) {
        abandon(ChangeTracker.of(object));
    }

    @Override
    public void changed(Object collection, @Nullable Object key) {
        changed(collection);
    }

    /** Ignores a snapshot, which does not show that its objects have changed. */
    @Override
    public void copied(UndoGroup all) {}

    private static void abandon(@Nullable ChangeTracker tracker) {
        try {
            if (tracker != null) {
                tracker.rollbackFailed();
            }
        } catch (VirtualMachineError exhausted) {
            // The change tracker stops saving before it allocates.
        }
    }

    /** Publishes the event, if one is due. Called outside of scopes. */
    void report() {
        Site site = unreportedSite;
        if (site != null) {
            try {
                unreportedSite = null;
                Environment.current().publish(CODE.with(site, unreportedCause));
                unreportedCause = null;
            } catch (VirtualMachineError | LinkageError exhausted) {
                unreportedSite = site;
            }
        }
    }
}
