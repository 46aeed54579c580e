package dev.reknit.runtime.hedge;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.reknit.runtime.Run;
import dev.reknit.runtime.Stages;
import dev.reknit.runtime.Suppressed;
import dev.reknit.runtime.time.Scheduler.Cancellable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * A race between a stage and a rival, which starts if the stage is slow. The first result wins, and the other stage is
 * cancelled. A stage that fails waits for a running rival. No thread blocks.
 *
 * <p>{@link #begun} starts the timer, which calls {@link #startRival}. The race completes in one of these ways:
 *
 * <ul>
 *   <li>An attempt wins ({@link #attemptEnded}).
 *   <li>The first attempt fails and has no rival, or both fail; the earlier failure is the outcome.
 *   <li>The rival gets no thread after the first attempt has failed ({@link #continueAlone}).
 *   <li>The race is cancelled, or handling an outcome throws ({@link #abort}).
 * </ul>
 */
final class StageRace extends CompletableFuture<@Nullable Object> {
    private final HedgePolicy policy;
    private final Run run;
    private final CompletionStage<?> first;
    private final Attempts attempts;
    private final long startNanos;

    @GuardedBy("this")
    private @Nullable Cancellable timer;

    /** The rival, once it has started. */
    @GuardedBy("this")
    private @Nullable CompletionStage<?> rival;

    /** Whether the rival is being started or has been started. Reset if there is no thread for it. */
    @GuardedBy("this")
    private boolean hedged;

    /** The first outcome that did not win: an exception, or a result that is classified as a failure. */
    @GuardedBy("this")
    private @Nullable Outcome firstLoss;

    private record Outcome(@Nullable Object value, @Nullable Throwable failure) {}

    /** Starts and stops the attempts of a race. */
    interface Attempts {
        /** Returns the executor that starts the second attempt; null for the timer's thread. */
        default @Nullable Executor executor() {
            return null;
        }

        /** Starts the second attempt; returns null if there is no thread for it. */
        @Nullable
        CompletionStage<?> startRival() throws Throwable;

        /** Starts the work of the second attempt, now that the race follows it. */
        default void followed(CompletionStage<?> rival) throws Throwable {}

        /** Stops waiting for an attempt, which may have ended. */
        void stop(CompletionStage<?> attempt);
    }

    StageRace(HedgePolicy policy, Run run, CompletionStage<?> first, Attempts attempts) {
        this.policy = policy;
        this.run = run;
        this.first = first;
        this.attempts = attempts;
        this.startNanos = now();
    }

    /** Schedules the rival, begins to observe the first attempt, and returns this race. */
    StageRace begun() {
        Cancellable scheduled = run.environment().scheduler().schedule(policy.delayNanos(), this::delayEnded);
        synchronized (this) {
            timer = scheduled;
        }
        follow(first);
        if (isDone()) {
            scheduled.cancel();
        }
        return this;
    }

    private void delayEnded() {
        Executor executor = attempts.executor();
        if (executor == null) {
            startRival();
        } else {
            executor.execute(this::startRival);
        }
    }

    private void startRival() {
        synchronized (this) {
            if (isDone() || firstLoss != null || !policy.mayStart(run, now() - startNanos)) {
                return;
            }
            hedged = true;
        }
        CompletionStage<?> second;
        try {
            second = attempts.startRival();
        } catch (Throwable thrown) {
            second = CompletableFuture.failedFuture(thrown);
        }
        if (second == null) {
            continueAlone();
            return;
        }
        CompletionStage<?> begun = second;
        synchronized (this) {
            rival = begun;
        }
        if (isDone()) {
            attempts.stop(begun);
        }
        follow(begun);
        try {
            attempts.followed(begun);
        } catch (Throwable broken) {
            abort(broken);
        }
    }

    private void follow(CompletionStage<?> attempt) {
        attempt.whenComplete((value, thrown) -> {
            try {
                attemptEnded(attempt, value, thrown);
            } catch (RuntimeException | Error broken) {
                abort(broken); // Otherwise the race could wait for an attempt that has ended.
            }
        });
    }

    /**
     * Continues with the first attempt alone, after the rival could not be started. If the first attempt has already
     * failed and was waiting for the rival, its failure completes the race.
     */
    private void continueAlone() {
        Outcome waiting;
        synchronized (this) {
            hedged = false;
            waiting = firstLoss;
        }
        if (waiting != null && completeWith(waiting)) {
            count(/* byRival= */ false);
        }
    }

    private void stop(@Nullable CompletionStage<?> attempt) {
        if (attempt != null) {
            attempts.stop(attempt);
        }
    }

    /** Handles the completion of either the first attempt or the rival. */
    private void attemptEnded(CompletionStage<?> stage, @Nullable Object value, @Nullable Throwable thrown) {
        stopTimer();
        Outcome current = new Outcome(value, thrown == null ? null : Stages.unwrapped(thrown));
        if (HedgePolicy.wins(run, value, current.failure())) {
            if (completeWith(current)) {
                count(stage != first);
                if (stage != first) {
                    policy.won(run);
                }
                stop(stage == first ? rivalIfAny() : first);
            }
            return;
        }
        Outcome earlier;
        synchronized (this) {
            earlier = firstLoss;
            firstLoss = earlier == null ? current : earlier;
            if (earlier == null && hedged) {
                return; // The other attempt decides the outcome.
            }
        }
        if (earlier != null && earlier.failure() != null && current.failure() != null) {
            Suppressed.add(earlier.failure(), current.failure());
        }
        if (completeWith(earlier == null ? current : earlier)) {
            count(/* byRival= */ false);
        }
    }

    private boolean completeWith(Outcome outcome) {
        return outcome.failure() == null ? complete(outcome.value()) : completeExceptionally(outcome.failure());
    }

    /** Records the end of the race in the metrics. */
    private void count(boolean byRival) {
        boolean alone;
        synchronized (this) {
            alone = !hedged;
        }
        if (alone) {
            policy.meters().ended();
        } else {
            policy.meters().ended(byRival);
        }
    }

    private synchronized @Nullable CompletionStage<?> rivalIfAny() {
        return rival;
    }

    private void stopTimer() {
        Cancellable scheduled;
        synchronized (this) {
            scheduled = timer;
        }
        if (scheduled != null) {
            scheduled.cancel();
        }
    }

    @Override
    public boolean cancel(boolean mayInterruptIfRunning) {
        abort(new CancellationException());
        return isCancelled();
    }

    /** Ends the race, and stops both attempts. */
    private void abort(Throwable reason) {
        if (completeExceptionally(reason)) {
            count(/* byRival= */ false);
            stopTimer();
            stop(first);
            stop(rivalIfAny());
        }
    }

    private long now() {
        return run.environment().clock().nanoTime();
    }
}
