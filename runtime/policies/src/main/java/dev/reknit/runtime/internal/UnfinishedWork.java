package dev.reknit.runtime.internal;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Tracks work that was started under one permit and may continue after the attempt has its outcome, such as the losing
 * attempt of a hedge, or a future that cancellation would not stop. The tracking ends when all stages have completed,
 * or when the grace period is over. The work itself is never stopped. Thread-safe.
 */
public final class UnfinishedWork {
    /** A stage that has not completed, or null. Usually there is no other, so no list is needed. */
    @GuardedBy("this")
    private @Nullable CompletionStage<?> single;

    /** The further stages that have not completed; null until there is one. */
    @GuardedBy("this")
    private @Nullable List<CompletionStage<?>> running;

    @GuardedBy("this")
    private @Nullable Runnable atEnd;

    @GuardedBy("this")
    private @Nullable Runnable cancelTimer;

    /** Written under the lock. */
    private volatile boolean ended;

    /** Creates an instance with no work. */
    public UnfinishedWork() {}

    /** Adds work that ends when a stage completes. Has no effect once the tracking has ended. */
    public void add(CompletionStage<?> stage) {
        if (addUnobserved(stage)) {
            stage.whenComplete((value, failure) -> completed(stage));
        }
    }

    /** Like {@link #add}, but if this method returns true, the caller must report the {@link #completed} stage. */
    public synchronized boolean addUnobserved(CompletionStage<?> stage) {
        if (ended) {
            return false;
        }
        if (single == null) {
            single = stage;
        } else {
            running = running == null ? new ArrayList<>(2) : running;
            running.add(stage);
        }
        return true;
    }

    /** Returns whether the tracking has ended. */
    public boolean hasEnded() {
        return ended;
    }

    /** Ends the tracking unless work is running, and returns whether it has ended. */
    public synchronized boolean endIfIdle() {
        // A future runs its listeners in any order, so this method may be called for a completed stage before this
        // class's own listener has run.
        if (single != null && isDone(single)) {
            single = null;
        }
        if (running != null) {
            running.removeIf(UnfinishedWork::isDone);
        }
        if (single == null && (running == null || running.isEmpty())) {
            ended = true;
        }
        return ended;
    }

    /**
     * Runs an action once all work has ended, or when the grace period is over. Call this method at most once.
     *
     * @param timer schedules a task for the end of the grace period, and returns the action that cancels it
     */
    public void whenEnded(Runnable action, UnaryOperator<Runnable> timer) {
        synchronized (this) {
            atEnd = action;
            if (!endIfIdle()) {
                cancelTimer = timer.apply(new Expiry());
                return;
            }
        }
        end();
    }

    /** Records that a stage of this work has completed. */
    public void completed(CompletionStage<?> stage) {
        if (ended) {
            return;
        }
        synchronized (this) {
            if (!remove(stage) || atEnd == null || !endIfIdle()) {
                return;
            }
        }
        end();
    }

    @GuardedBy("this")
    private boolean remove(CompletionStage<?> stage) {
        if (stage.equals(single)) {
            single = null;
            return true;
        }
        return running != null && running.remove(stage);
    }

    /** Ends the tracking at once. The action runs without the lock, since it may run application code. */
    public void end() {
        Runnable action;
        Runnable pending;
        synchronized (this) {
            ended = true;
            action = atEnd;
            pending = cancelTimer;
            atEnd = null;
            cancelTimer = null;
            single = null;
            running = null;
        }
        if (pending != null) {
            pending.run();
        }
        if (action != null) {
            action.run();
        }
    }

    private final class Expiry implements BackgroundTask {
        @Override
        public void run() {
            end();
        }

        @Override
        public void discard() {
            // The permit belongs to the environment of the test, and ends with that environment.
        }
    }

    private static boolean isDone(CompletionStage<?> stage) {
        try {
            return stage instanceof CompletableFuture<?> future && future.isDone();
        } catch (UnsupportedOperationException minimalStage) {
            return false;
        }
    }
}
