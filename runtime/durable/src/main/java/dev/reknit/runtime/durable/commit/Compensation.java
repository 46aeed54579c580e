package dev.reknit.runtime.durable.commit;

import dev.reknit.runtime.durable.changes.ChangedParts;
import dev.reknit.runtime.durable.context.ObjectContext;
import dev.reknit.runtime.state.ChangedObjects;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.store.StoreException;
import java.lang.ref.Reference;
import java.util.function.Consumer;

/**
 * Makes a rollback durable when an outer call fails after a journaled call within it has committed. The inner call's
 * record must stay valid, since later records may build on it. So this class appends another record, with the
 * {@linkplain dev.reknit.runtime.durable parts} that the rollback has restored. Used by the thread of the outer call.
 */
final class Compensation implements Runnable {
    private final ObjectContext object;
    private final CallJournal journal;
    private final UndoLog log;
    private final ChangedParts restored = ChangedParts.nothing();

    Compensation(CallJournal journal, UndoLog log, Consumer<ChangedObjects> parts) {
        this.object = journal.object();
        this.journal = journal;
        this.log = log;
        parts.accept(restored); // Fills the set.
    }

    /**
     * Commits the restored parts. To avoid a deadlock, waits for a busy lock only {@linkplain UndoLog#afterwards after}
     * this thread's outermost call has released its locks.
     */
    @Override
    public void run() {
        if (object.lock().tryLock()) {
            commitAndUnlock();
        } else {
            Object self = object.object();
            log.afterwards(() -> {
                object.lock().lock();
                commitAndUnlock();
                Reference.reachabilityFence(self);
            });
        }
    }

    private void commitAndUnlock() {
        try {
            if (object.isReady()) {
                journal.forCommit().pending().restored(restored);
                journal.save();
                long position = object.log().last();
                log.afterwards(() -> await(position));
            }
        } catch (RuntimeException | VirtualMachineError unsaved) {
            object.store().failed(object, unsaved); // The next commit or checkpoint will save the restored parts.
            journal.listener().changedOutside();
        } finally {
            object.lock().unlock();
        }
    }

    /**
     * Waits until the compensation is durable, since the rolled-back changes must not reappear once the caller has seen
     * the failure.
     */
    private void await(long position) {
        try {
            object.store().storage().awaitDurable(position);
        } catch (StoreException failed) {
            // The store has reported the failure, and rejects every call from now on.
        }
    }
}
