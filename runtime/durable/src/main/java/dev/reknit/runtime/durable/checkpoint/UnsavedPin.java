package dev.reknit.runtime.durable.checkpoint;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.reknit.runtime.durable.CheckpointStatus;
import dev.reknit.runtime.durable.changes.BetweenCalls;
import dev.reknit.runtime.durable.changes.WatchList;
import dev.reknit.runtime.durable.commit.CallJournal;
import dev.reknit.runtime.durable.context.ObjectContext;
import dev.reknit.runtime.time.Clock;
import dev.reknit.runtime.time.Daemons;
import dev.reknit.runtime.time.Scheduler.Cancellable;
import java.lang.ref.Reference;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Saves the changes of an object that are in neither the journal nor a checkpoint, a short time after the first of
 * them, and keeps the object reachable until then, so that the garbage collector cannot lose them. Further calls do not
 * postpone the save. An object with a checkpoint interval is left to the {@link Triggers}.
 *
 * <p>The object is also pinned while it <i>may</i> have such changes: from the time a caller obtains an untracked part,
 * such as an array, which is then {@linkplain WatchList watched}, until that part has been compared. Thread-safe.
 *
 * <p>One timer serves both purposes:
 *
 * <ol>
 *   <li>{@link #changed} or {@link #partWatched} pins the object, and starts the timer.
 *   <li>{@link #onTimer} compares the watched parts, if {@link #comparisonsLeft} is above 0.
 *   <li>{@link #unpinOrSave} unpins the object if no comparison and no unlogged change is left. If there are such
 *       changes, it requests a checkpoint. Otherwise the timer restarts.
 *   <li>{@link #saved} follows a checkpoint, whoever requested it. It unpins the object, unless comparisons are left or
 *       there are new changes.
 * </ol>
 *
 * <p>Step 1 runs on the application's threads, and step 2 on the timer's. The comparisons and checkpoints run on the
 * store's checkpoint writer.
 */
final class UnsavedPin {
    private static final long MIN_DELAY_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** The delay after a failed save. */
    private static final long RETRY_NANOS = 2 * MIN_DELAY_NANOS;

    private static final long MAX_DELAY_NANOS = TimeUnit.MINUTES.toNanos(1);

    /**
     * The timer's delay is this multiple of the time for which the last checkpoint or comparison has held up the calls.
     * The time to write a file does not count, since one stall of the disk would then postpone the next save.
     */
    private static final long COST_FACTOR = 50;

    /** The longest wait of {@link #saveNow} for each of its steps. */
    private static final long MAX_WAIT_SECONDS = 30;

    /**
     * The number of times that watched parts are compared. More than one comparison is needed, since the first may run
     * after the caller has obtained a part, but before the caller changes it.
     */
    private static final int COMPARISONS = 2;

    private final ObjectContext object;
    private final CallJournal journal;
    private final CheckpointRequests requests;

    /**
     * The only strong reference here: the object between {@link #pin} and {@link #unpin}. Calls read this and the next
     * field without the monitor.
     */
    private volatile @Nullable Object pinned;

    /**
     * The comparisons still to run. {@link #pinWatched} sets it to {@link #COMPARISONS}, and {@link #onTimer} lowers
     * it.
     */
    private volatile int comparisonsLeft;

    /** The duration of the last comparison; see {@link #COST_FACTOR}. */
    private volatile long comparisonNanos;

    @GuardedBy("this")
    private @Nullable Cancellable timer;

    @GuardedBy("this")
    private boolean closed;

    UnsavedPin(CallJournal journal, CheckpointRequests requests) {
        this.object = journal.object();
        this.journal = journal;
        this.requests = requests;
    }

    // ---- pinning

    /** Pins the object because it has a change that is not in the journal. Does not block. */
    void changed() {
        if (pinned == null) {
            pin();
        }
    }

    /** Pins the object until the watched parts were compared. Neither blocks nor throws. */
    void partWatched() {
        if (comparisonsLeft < COMPARISONS && object.saves()) {
            try {
                pinWatched();
            } catch (Throwable noTimer) {
                object.store().failed(object, noTimer);
            }
        }
    }

    private synchronized void pinWatched() {
        comparisonsLeft = COMPARISONS;
        pin();
    }

    private synchronized void pin() {
        pinned = closed ? null : object.object();
        if (pinned != null) {
            object.store().pins().put(object, this);
            scheduleIfDue(MIN_DELAY_NANOS);
        }
    }

    // ---- the timer

    /** Starts the timer of a pinned object, unless nothing is left to compare and its interval will save it. */
    @GuardedBy("this")
    private void scheduleIfDue(long minNanos) {
        if (pinned == null || timer != null || (comparisonsLeft == 0 && hasInterval())) {
            return;
        }
        CheckpointStatus.Written last = object.metrics().last();
        long costBasedNanos = COST_FACTOR * Math.max(comparisonNanos, last == null ? 0 : last.pauseNanos());
        timer = Daemons.schedule(
                object.store().environment().scheduler(),
                Math.min(MAX_DELAY_NANOS, Math.max(minNanos, costBasedNanos)),
                this::onTimer);
    }

    private void onTimer() {
        boolean compares;
        synchronized (this) {
            timer = null;
            compares = comparisonsLeft > 0;
            comparisonsLeft = Math.max(0, comparisonsLeft - 1);
        }
        if (compares) {
            var _ = compare().whenComplete((done, failure) -> unpinOrSave());
        } else {
            unpinOrSave();
        }
    }

    /** Submits a comparison of the watched parts to the checkpoint writer. */
    private CompletableFuture<@Nullable Void> compare() {
        Object self = pinned;
        return object.store().writer().submit(() -> {
            Clock clock = object.store().environment().clock();
            long start = clock.nanoTime();
            boolean isComplete = BetweenCalls.runAhead(
                            object, BetweenCalls.WAIT_NANOS, () -> journal.betweenCalls(this::compareWatched))
                    && compareEvicted();
            if (isComplete) {
                comparisonNanos = clock.nanoTime() - start;
            } else {
                partWatched(); // Calls have kept the lock busy, so restart the comparisons.
            }
            Reference.reachabilityFence(self); // The object may have been unpinned since the task was submitted.
        });
    }

    /** Compares the watched parts. Always returns true, so that false from {@code betweenCalls} means a busy lock. */
    private boolean compareWatched() {
        if (object.isReady()) {
            journal.forCheckpoint().compareWhileIdle();
        }
        return true;
    }

    /**
     * Compares the parts that the bounded watch list has evicted, in steps that each take the lock again. Returns false
     * if calls have kept the lock busy.
     */
    private boolean compareEvicted() {
        boolean[] hasMoreSteps = {true};
        BooleanSupplier step = () -> {
            hasMoreSteps[0] = object.isReady() && journal.forCheckpoint().compareEvictedStep();
            return true;
        };
        while (hasMoreSteps[0]) {
            if (!journal.betweenCalls(step)) {
                return false;
            }
        }
        return true;
    }

    private void unpinOrSave() {
        synchronized (this) {
            unpinUnless(this::hasUnlogged); // A journaled call may have committed the changes.
            boolean needsCheckpoint = pinned != null && hasUnlogged() && !hasInterval();
            if (!needsCheckpoint) {
                scheduleIfDue(MIN_DELAY_NANOS);
                return;
            }
        }
        var _ = requests.request(CheckpointReason.UNSAVED, /* evenIfUnchanged= */ false)
                .whenComplete((done, failure) -> afterCheckpointAttempt(failure != null));
    }

    private boolean hasUnlogged() {
        return journal.forCheckpoint().pending().hasUnlogged();
    }

    /** Returns whether the class has a checkpoint interval, so that the {@link Triggers} save the object. */
    private boolean hasInterval() {
        return object.type().intervalNanos() != 0;
    }

    /** Updates the pin after a checkpoint was written, or its failure was reported. */
    private synchronized void afterCheckpointAttempt(boolean hasFailed) {
        saved();
        scheduleIfDue(hasFailed && comparisonsLeft == 0 ? RETRY_NANOS : MIN_DELAY_NANOS);
    }

    // ---- unpinning

    /** Unpins the object if the checkpoint that was just written has all changes. */
    void saved() {
        if (pinned != null) {
            // A checkpoint resets the count. hasUnlogged would not do here: it stays true until the next holder of the
            // lock has adopted the file.
            unpinUnless(() -> object.metrics().changes() != 0);
        }
    }

    /**
     * Unpins the object unless it has changed. Checks again afterwards, since a thread that has just changed the object
     * may have found it still pinned.
     */
    private synchronized void unpinUnless(BooleanSupplier isChanged) {
        Object self = pinned;
        if (self != null && comparisonsLeft == 0 && !isChanged.getAsBoolean()) {
            unpin();
            if (isChanged.getAsBoolean()) {
                pin();
            }
        }
        Reference.reachabilityFence(self); // Keeps the object reachable between unpin and pin.
    }

    /**
     * Saves the changes that pin the object, and waits until they are saved. Returns whether the object is now
     * unpinned.
     */
    boolean saveNow() {
        if (isPinned() || requests.isRequested()) {
            try {
                boolean hadComparisons = cancelComparisons();
                if (hadComparisons) { // One comparison now replaces the scheduled ones.
                    await(compare());
                }
                await(requests.request(CheckpointReason.UNSAVED, /* evenIfUnchanged= */ false));
                // Also wait for the task that follows a checkpoint, because that task keeps the object reachable too.
                await(object.store().writer().submit(() -> {}));
            } catch (ExecutionException | TimeoutException unsaved) {
                return false; // The checkpoint has reported the cause.
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
                return false;
            }
            saved();
        }
        return !isPinned();
    }

    private static void await(CompletableFuture<?> task)
            throws ExecutionException, TimeoutException, InterruptedException {
        task.get(MAX_WAIT_SECONDS, TimeUnit.SECONDS);
    }

    /** Cancels the remaining comparisons, and returns whether there were any. */
    synchronized boolean cancelComparisons() {
        boolean any = comparisonsLeft > 0;
        comparisonsLeft = 0;
        return any;
    }

    boolean isPinned() {
        return pinned != null;
    }

    /** Unpins the object permanently. */
    synchronized void close() {
        closed = true;
        unpin();
    }

    @GuardedBy("this")
    private void unpin() {
        pinned = null;
        object.store().pins().remove(object);
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
    }
}
