package dev.reknit.runtime.internal;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.reknit.runtime.time.Scheduler;
import dev.reknit.runtime.time.Scheduler.Cancellable;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Tracks work that was started under one permit and may continue after the attempt has its outcome, such as the losing
 * attempt of a hedge, or a future that cancellation would not stop. The tracking ends when all stages have completed,
 * or when the grace period is over. Thread-safe.
 */
public final class UnfinishedWork {
    /** The stages that have not completed; null before the first. */
    @GuardedBy("this")
    private @Nullable List<Watched> running;

    @GuardedBy("this")
    private @Nullable Runnable atEnd;

    @GuardedBy("this")
    private @Nullable Cancellable timer;

    /** Written under the lock. */
    private volatile boolean ended;

    /** Creates an instance with no work. */
    public UnfinishedWork() {}

    /** Adds work that ends when a stage completes. Has no effect once the tracking has ended. */
    public void add(CompletionStage<?> stage) {
        add(stage, false);
    }

    /**
     * Adds work that ends when a stage completes. Has no effect once the tracking has ended.
     *
     * @param cancels whether the stage is cancelled if it outlasts the grace period
     */
    public void add(CompletionStage<?> stage, boolean cancels) {
        Watched watched = new Watched(stage, cancels);
        synchronized (this) {
            if (ended) {
                return;
            }
            running = running == null ? new ArrayList<>(2) : running;
            running.add(watched);
        }
        stage.whenComplete((value, failure) -> completed(watched));
    }

    /** Exempts the stages that were added so far from the cancellation at the end of the grace period. */
    public synchronized void detach() {
        if (running != null) {
            running.forEach(each -> each.cancels = false);
        }
    }

    /** Returns whether the tracking has ended. */
    public boolean hasEnded() {
        return ended;
    }

    /** Ends the tracking unless work is running, and returns whether it has ended. */
    public synchronized boolean endIfIdle() {
        // A future runs its listeners in any order, so this method may be called for a completed stage before this
        // class's own listener has run.
        if (running != null) {
            running.removeIf(Watched::isDone);
        }
        if (running == null || running.isEmpty()) {
            ended = true;
        }
        return ended;
    }

    /**
     * Runs an action once all work has ended, or when the grace period is over. Call this method at most once.
     *
     * @param graceNanos the grace period; {@link Long#MAX_VALUE} for no limit
     */
    public void whenEnded(Runnable action, Scheduler scheduler, long graceNanos) {
        synchronized (this) {
            atEnd = action;
            if (!endIfIdle() && graceNanos > 0) {
                timer = graceNanos == Long.MAX_VALUE ? null : scheduler.schedule(graceNanos, new Expiry());
                return;
            }
        }
        end(true);
    }

    private void completed(Watched watched) {
        synchronized (this) {
            if (running == null || !running.remove(watched) || atEnd == null || !endIfIdle()) {
                return;
            }
        }
        end(false);
    }

    /** Ends the tracking. The action and the cancellations run without the lock, since they run application code. */
    private void end(boolean cancels) {
        Runnable action;
        Cancellable pending;
        List<Watched> left;
        synchronized (this) {
            ended = true;
            action = atEnd;
            pending = timer;
            left = running;
            atEnd = null;
            timer = null;
            running = null;
        }
        if (pending != null) {
            pending.cancel();
        }
        if (action != null) {
            action.run();
        }
        if (cancels && left != null) {
            left.forEach(Watched::cancel);
        }
    }

    private final class Expiry implements BackgroundTask {
        @Override
        public void run() {
            end(true);
        }

        @Override
        public void discard() {
            // The permit belongs to the environment of the test, and ends with that environment.
        }
    }

    private static final class Watched {
        private final CompletionStage<?> stage;
        private volatile boolean cancels;

        Watched(CompletionStage<?> stage, boolean cancels) {
            this.stage = stage;
            this.cancels = cancels;
        }

        boolean isDone() {
            try {
                return stage instanceof CompletableFuture<?> future && future.isDone();
            } catch (UnsupportedOperationException minimalStage) {
                return false;
            }
        }

        void cancel() {
            if (cancels) {
                stage.toCompletableFuture().cancel(true);
            }
        }
    }
}
