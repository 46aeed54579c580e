package dev.reknit.runtime.durable.shared;

import dev.reknit.LockTimeoutException;
import dev.reknit.runtime.durable.changes.BetweenCalls;
import dev.reknit.runtime.durable.checkpoint.CheckpointReason;
import dev.reknit.runtime.durable.context.ObjectContext;
import dev.reknit.runtime.durable.lifecycle.DurableObject;
import dev.reknit.runtime.state.InstanceLock;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.store.StoreException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a requested checkpoint of a {@link SharedObject} is written, and writes it under the object's row
 * lock. Thread-safe.
 *
 * <p>Each call on a shared object commits its own changes to the journal. So a request of the pin, a release or a
 * shutdown needs no checkpoint file, and only has to {@linkplain #saveOutsideChanges save the changes} that were made
 * outside of calls. A request for any other reason leads to {@link #writeFile}, unless it is needless or postponed.
 */
final class SharedCheckpoints {
    private final SharedHome home;
    private final SharedObject shared;
    private final InstanceLock lock;
    /** The object's state in memory. Its {@code durable()}, which writes the checkpoints, changes with each reload. */
    private final ObjectCopy copy;

    private final BackgroundWork background;

    /** Whether a checkpoint for the journal's size is queued or running, so that further calls request none. */
    private final AtomicBoolean sizeCheckpointRequested = new AtomicBoolean();

    SharedCheckpoints(
            SharedHome home, SharedObject shared, InstanceLock lock, ObjectCopy copy, BackgroundWork background) {
        this.home = home;
        this.shared = shared;
        this.lock = lock;
        this.copy = copy;
        this.background = background;
    }

    /** Requests a checkpoint, which normally locks the row on a background thread. */
    CompletableFuture<@Nullable Void> request(CheckpointReason reason, boolean evenIfUnchanged) {
        if (reason == CheckpointReason.ASKED && shared.isRetained() && UndoLog.current() == null) {
            // A retained object is one whose row this thread has locked. The thread keeps that lock while it waits for
            // the checkpoint, so no other thread could write it.
            checkpoint(reason, evenIfUnchanged, Long.MAX_VALUE);
            return CompletableFuture.completedFuture(null);
        }
        if (reason == CheckpointReason.LOG_SIZE && !tryRegisterSizeRequest()) {
            return CompletableFuture.completedFuture(null);
        }
        try {
            CompletableFuture<@Nullable Void> written = background.submit(
                    reason == CheckpointReason.ASKED || reason == CheckpointReason.SHUTDOWN,
                    limitNanos -> checkpointOrReport(reason, evenIfUnchanged, limitNanos));
            if (reason == CheckpointReason.LOG_SIZE) {
                var _ = written.whenComplete((done, failure) -> sizeCheckpointRequested.set(false));
            }
            return written;
        } catch (Error notStarted) {
            sizeCheckpointRequested.set(false);
            throw notStarted;
        }
    }

    /** Registers a request for the journal's size, unless the copy postpones it or one is already under way. */
    private boolean tryRegisterSizeRequest() {
        if (lock.isHeldByCurrentThread() && copy.postponesCheckpoint()) {
            return false;
        }
        return !sizeCheckpointRequested.getAndSet(true);
    }

    boolean isRequested() {
        return sizeCheckpointRequested.get();
    }

    private void checkpointOrReport(CheckpointReason reason, boolean evenIfUnchanged, long limitNanos) {
        try {
            checkpoint(reason, evenIfUnchanged, limitNanos);
        } catch (StoreException | Error failure) {
            if (reason != CheckpointReason.ASKED && !home.isClosed()) { // A caller that has asked gets the exception.
                ObjectContext context = copy.durable().context();
                context.store().failed(context, failure);
            }
            throw failure;
        }
    }

    private void checkpoint(CheckpointReason reason, boolean evenIfUnchanged, long limitNanos) {
        DurableObject durable = copy.durable();
        switch (reason) {
            case UNSAVED, RELEASED, SHUTDOWN -> saveOutsideChanges(task -> shared.lockedWithin(limitNanos, task));
            default -> {
                if (evenIfUnchanged
                        || reason == CheckpointReason.LOG_SIZE
                        || durable.context().metrics().changes() > 0
                        || durable.unsaved().mayHaveChanged()) {
                    shared.lockedAndAudited(limitNanos, () -> writeFile(reason, evenIfUnchanged));
                }
            }
        }
    }

    /** Runs under the row lock. Returns a result only because {@link SharedObject#lockedWithin} needs one. */
    private boolean writeFile(CheckpointReason reason, boolean evenIfUnchanged) {
        DurableObject durable = copy.durable();
        // A request that is due to the journal's size may have become obsolete while it waited for the row.
        boolean isDue =
                reason != CheckpointReason.LOG_SIZE || (durable.calls().needsFile() && !copy.postponesCheckpoint());
        if (evenIfUnchanged || (isDue && !copy.hasEnded())) {
            if (!durable.checkpointer().writeNow(shared.object(), reason, evenIfUnchanged)) { // The copy has ended.
                throw new LockTimeoutException(durable + " is still held by " + lock.runningCall() + ". Try again");
            }
            copy.checkpointed();
        }
        return isDue;
    }

    /**
     * Saves the changes made outside of calls. Searches under the Java lock first, to lock the row only if there are
     * any.
     */
    void saveOutsideChanges(Consumer<Supplier<Boolean>> underRowLock) {
        // A discarded image means that the next use reloads the object, which drops its changes anyway.
        boolean hasChanges =
                BetweenCalls.run(lock, () -> !copy.image().isDiscarded() && copy.findChanges(/* isThorough= */ true));
        if (hasChanges) {
            underRowLock.accept(() -> {
                // Search again, since locking the row may have reloaded the object.
                if (copy.findChanges(/* isThorough= */ true)) {
                    copy.durable().calls().save();
                }
                return true;
            });
        }
    }
}
