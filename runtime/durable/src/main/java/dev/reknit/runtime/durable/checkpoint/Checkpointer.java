package dev.reknit.runtime.durable.checkpoint;

import dev.reknit.FaultToleranceException;
import dev.reknit.runtime.durable.changes.ChangeListener;
import dev.reknit.runtime.durable.commit.CallJournal;
import dev.reknit.runtime.durable.context.CheckpointWriter;
import dev.reknit.runtime.durable.context.ObjectContext;
import dev.reknit.runtime.durable.context.ObjectState;
import dev.reknit.runtime.durable.format.StoredCheckpoint;
import dev.reknit.runtime.state.UndoLog;
import java.lang.ref.Reference;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Ensures that the changes of one durable object are written to checkpoints. Every change is reported here, and every
 * checkpoint is requested here: by the {@link Triggers} (number of calls, interval, size of the journal), by the
 * {@link UnsavedPin} (unlogged changes), or by the layers above. A {@link CheckpointTask} writes
 * it.
 *
 * <p>While the object has changes that the store lacks, the pin or a trigger keeps it reachable. The pin also does so
 * while a caller holds an untracked part, such as an array, which cannot report a write. It <i>compares</i> such a
 * <i>watched</i> part a few seconds later.
 *
 * <p>This class is the listener of change detection, which may not depend on the layers above it, and so forwards some
 * notifications. Thread-safe, unless stated otherwise.
 */
public final class Checkpointer implements ChangeListener, CheckpointRequests {
    /** Recovering a released object takes negligible time if it reads at most this many journal records. */
    private static final long MAX_CHEAP_RECORDS = 1_000;

    private final ObjectContext object;
    private final CallJournal journal;
    private final Triggers triggers;
    private final UnsavedPin pin;
    private final CheckpointFiles files;

    /** The checkpoint that was requested last; null if none was. */
    private volatile @Nullable CompletableFuture<?> requested;

    /** Whether a call has changed the object since it was recovered. Written with its lock held. */
    private boolean used;

    private volatile Runnable useListener = () -> {};

    /**
     * Creates the checkpointer and the journal of an object.
     *
     * @param pruneJournal prunes the store's journal; run when the object no longer needs some of its records
     */
    public Checkpointer(ObjectContext object, CallJournal.Factory mode, Runnable pruneJournal) {
        this.object = object;
        this.journal = mode.create(object, this);
        this.triggers = new Triggers(object, this);
        this.pin = new UnsavedPin(journal, this);
        this.files = new CheckpointFiles(object, pruneJournal);
    }

    public CallJournal journal() {
        return journal;
    }

    // ---- changes

    /** Notes that a call has changed the object. The caller holds its lock. */
    public void changedByCall() {
        boolean isUnlogged = journal.forCheckpoint().pending().hasUnlogged();
        // Both count one change. The second counter is for changes that the journal has, and is cheaper.
        if (isUnlogged) {
            object.metrics().changed();
        } else {
            object.metrics().logged();
        }
        if (object.isReady()) {
            used = true;
            pinAndTrigger(/* byCall= */ true);
        } else if (object.state() == ObjectState.CLOSED && isUnlogged) {
            object.store().reportLateChange(object);
        }
    }

    /**
     * Notes that a transaction has committed a change. Unlike a call, a transaction can change only an object that is
     * ready. The caller holds the object's lock.
     */
    public void changedByTransaction() {
        assert object.isLocked();
        object.metrics().changed();
        used = true;
        pinAndTrigger(/* byCall= */ true);
    }

    @Override
    public void changedOutside() {
        object.metrics().changed();
        if (object.isReady()) {
            pinAndTrigger(/* byCall= */ false);
        } else if (object.state() == ObjectState.CLOSED && !object.reloads()) { // A reload reports its own losses.
            object.store().reportLateChange(object);
        }
    }

    /**
     * Activates the pin and the triggers after a change. Does not throw, even if no thread or memory is available for a
     * timer, because the change itself has succeeded.
     */
    private void pinAndTrigger(boolean byCall) {
        try {
            if (journal.forCheckpoint().pending().hasUnlogged()) {
                pin.changed();
                if (object.store().isEnding()) {
                    triggers.exiting();
                }
            }
            if (byCall) {
                triggers.changedByCall(journal.needsFile());
            } else {
                triggers.changed();
            }
            useListener.run();
        } catch (Throwable failure) {
            object.store().failed(object, failure);
        }
    }

    @Override
    public void partWatched() {
        pin.partWatched();
        useListener.run();
    }

    @Override
    public void rolledBackByAnother() {
        // The store may have changes that were just rolled back.
        journal.commitRestoredParts();
    }

    @Override
    public void checkpointNeeded() {
        // The changes only have to be saved, so a journal record may replace the file.
        var _ = request(CheckpointReason.UNSAVED, /* evenIfUnchanged= */ false);
    }

    /**
     * Returns whether the object is saved in the journal and in shared files, the packs, and has no files of its own.
     */
    @Override
    public boolean isPacked() {
        return LogCheckpoint.isPacked(journal);
    }

    /** Returns whether a call has changed the object, or a journaled call has returned. */
    public boolean isUsed() {
        return used || journal.count() > 0;
    }

    // ---- requesting checkpoints

    @Override
    public CompletableFuture<@Nullable Void> request(CheckpointReason reason, boolean evenIfUnchanged) {
        Object self = object.object();
        // An object of a standby store that no call has changed has nothing to save.
        if (self == null
                || (!evenIfUnchanged && !used && object.store().storage().isStandby())) {
            return CompletableFuture.completedFuture(null);
        }
        if (object.lock().crossProcessLock() instanceof CheckpointRequests shared) {
            return shared.request(reason, evenIfUnchanged); // In a shared store, the row must be locked first.
        }
        CompletableFuture<@Nullable Void> written = object.store()
                .writer()
                .submit(object, new CheckpointRequest(object, self, reason, () -> task(reason, evenIfUnchanged)));
        requested = written;
        return written;
    }

    /**
     * Writes a checkpoint of the changes immediately, and returns false if a running call prevents that. Called from
     * within a task of the checkpoint writer.
     */
    public boolean writeNow(Object self, CheckpointReason reason) {
        return writeNow(self, reason, /* evenIfUnchanged= */ false);
    }

    /** As {@link #writeNow(Object, CheckpointReason)}; with {@code evenIfUnchanged}, also if nothing has changed. */
    public boolean writeNow(Object self, CheckpointReason reason, boolean evenIfUnchanged) {
        boolean isWritten = object.store().writer().run(object, task(reason, evenIfUnchanged));
        Reference.reachabilityFence(self);
        return isWritten;
    }

    private CheckpointTask task(CheckpointReason reason, boolean evenIfUnchanged) {
        return new CheckpointTask(journal, triggers, pin, files, reason, evenIfUnchanged);
    }

    /**
     * Returns whether a requested checkpoint is still pending, so that a caller can wait for it. Always false on
     * the checkpoint writer, which cannot wait for its own task.
     */
    @Override
    public boolean isRequested() {
        CompletableFuture<?> last = requested;
        CheckpointWriter writer = object.store().writer();
        return last != null && (!last.isDone() || writer.isPostponed(object)) && !writer.isThisThread();
    }

    // ---- releasing the object from memory

    /**
     * Logs the changes of an object that has no files of its own ({@link LogCheckpoint}) on this thread, unless the
     * thread would have to wait. Returns whether the changes were logged.
     */
    public boolean tryLogNow() {
        boolean isBusy =
                UndoLog.current() != null || isRequested() || object.lock().isHeldByCurrentThread();
        if (isBusy || !object.lock().tryLock()) {
            return false;
        }
        try {
            return object.isReady()
                    && LogCheckpoint.replacesFile(journal, CheckpointReason.RELEASED, /* evenIfUnchanged= */ false)
                    && LogCheckpoint.write(journal, triggers, pin, /* isLast= */ true);
        } finally {
            object.lock().unlock();
        }
    }

    /**
     * Makes all changes durable, because the object is about to be released.
     *
     * @throws RuntimeException the reason why it cannot be saved
     */
    public void saveForRelease() {
        if (tryLogNow()) {
            journal.awaitDurable();
        } else if (object.isReady() && needsFinalCheckpoint()) {
            CheckpointWriter.join(request(CheckpointReason.RELEASED, /* evenIfUnchanged= */ false));
        }
    }

    /** The audit, which compares all parts, comes last because it is the most expensive test. */
    private boolean needsFinalCheckpoint() {
        return pin.isPinned()
                || journal.forCheckpoint().mayHaveChanged()
                || isFarBehind()
                || isRequested()
                || journal.forCheckpoint().auditFindsChanges(/* isFinal= */ true);
    }

    /** Returns whether recovering this object again would have to read a large part of the journal. */
    private boolean isFarBehind() {
        StoredCheckpoint newest = journal.newestFile();
        return object.log().last() - (newest == null ? 0 : newest.position()) > MAX_CHEAP_RECORDS
                && object.metrics().changes() > 0;
    }

    /** Saves the changes that pin the object, and waits until they are saved. Returns whether it is now unpinned. */
    public boolean unpin() {
        return pin.saveNow();
    }

    /** Sets a listener for each change, and for each watched part. The cache of keyed objects learns of uses by it. */
    public void onUse(Runnable listener) {
        useListener = listener;
    }

    /** Returns whether the pin, a timer or a requested checkpoint keeps the object reachable. */
    public boolean retainsObject() {
        return pin.isPinned() || triggers.isScheduled() || isRequested();
    }

    /**
     * Saves the changes before their timers expire, because memory is short. Does nothing while a call is running on
     * the object, or the store is closing. A failure is reported, and leaves the object pinned.
     *
     * @param endsComparisons whether this save is the last comparison of the watched parts, so that they no longer pin
     *     the object
     */
    public void saveEarly(boolean endsComparisons) {
        if (!object.saves()
                || isCallRunning()
                || object.store().isDraining()
                || object.store().writer().isThisThread()) {
            return;
        }
        boolean hasCancelledComparisons = endsComparisons && pin.cancelComparisons();
        if (hasCancelledComparisons) {
            // If the watch list has overflowed, each later call would otherwise schedule a comparison again.
            journal.forCheckpoint().forgetEvicted();
        }
        if (tryLogNow()) {
            return;
        }
        if (saveUnlessBusy()) {
            pin.saved();
        } else if (hasCancelledComparisons) {
            pin.partWatched(); // Schedules them again.
        }
    }

    /** The thread works for another object, so it does not wait for a call that begins meanwhile. */
    private boolean saveUnlessBusy() {
        Object self = object.object();
        AtomicBoolean isSaved = new AtomicBoolean();
        try {
            CheckpointWriter.join(object.store()
                    .writer()
                    .submit(() -> isSaved.set(self == null || writeNow(self, CheckpointReason.RELEASED))));
        } catch (FaultToleranceException | IllegalStateException reported) {
            return false;
        }
        return isSaved.get();
    }

    private boolean isCallRunning() {
        return object.lock().isLocked() && !object.store().writer().holds(object.lock());
    }

    /** Cancels all timers, and unpins the object, which is not saved from now on. */
    public void stop() {
        triggers.stop();
        pin.close();
        journal.forCheckpoint().close();
    }
}
