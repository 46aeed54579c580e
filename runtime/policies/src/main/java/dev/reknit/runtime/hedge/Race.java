package dev.reknit.runtime.hedge;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.reknit.BulkheadException;
import dev.reknit.RefusedCallException;
import dev.reknit.runtime.CapturedContext;
import dev.reknit.runtime.DetachedAttempt;
import dev.reknit.runtime.Run;
import dev.reknit.runtime.Suppressed;
import dev.reknit.runtime.internal.Interrupts;
import dev.reknit.runtime.internal.UnfinishedWork;
import dev.reknit.runtime.threads.AttemptThreads;
import dev.reknit.runtime.time.Scheduler.Cancellable;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * A race between an attempt on the caller's thread and a rival on another thread, which starts if the attempt is slow.
 * The first result wins. If the rival wins, the caller's thread is interrupted to end its attempt. If the attempt wins,
 * the rival is interrupted, and its outcome is ignored. An attempt that fails waits for a running rival.
 */
final class Race {
    private final HedgePolicy policy;
    private final Run run;
    private final @Nullable UnfinishedWork work;
    private final CapturedContext.Task attempt;
    private final DetachedAttempt rival;
    private final Thread caller = Thread.currentThread();
    private final long startNanos;

    @GuardedBy("this")
    private boolean rivalStarted;

    @GuardedBy("this")
    private boolean rivalHasWon;

    @GuardedBy("this")
    private boolean attemptEnded;

    /** Whether the interrupt flag of the caller was set by this race. */
    @GuardedBy("this")
    private boolean interrupted;

    Race(HedgePolicy policy, Run run, @Nullable UnfinishedWork work, CapturedContext.Task attempt) {
        this.work = work;
        this.policy = policy;
        this.run = run;
        this.attempt = attempt;
        this.rival = new DetachedAttempt(run.carried(), attempt);
        this.startNanos = now();
    }

    @Nullable
    Object run() throws Throwable {
        // Checked here, because the caller would not see a failure that occurs on the timer's thread.
        policy.threads().requireExecutor();
        Cancellable timer = run.environment().scheduler().schedule(policy.delayNanos(), this::startRival);
        Object value = null;
        Throwable failure = null;
        try {
            value = attempt.run();
        } catch (Throwable thrown) {
            failure = thrown;
        }
        timer.cancel();
        boolean rivalWon = end();
        boolean answered = HedgePolicy.wins(run, value, failure);
        // An attempt that has failed waits for a running rival, unless the caller was interrupted.
        if (rivalWon || (!answered && isRivalStarted() && !Interrupts.isReportedBy(failure))) {
            return awaitRival(value, failure);
        }
        if (isRivalStarted()) {
            policy.meters().ended(false);
        } else {
            policy.meters().ended();
        }
        if (answered) {
            policy.took(now() - startNanos);
        }
        if (isRivalStarted()) {
            policy.threads().abandon(rival, true);
        }
        return outcome(value, failure);
    }

    private void startRival() {
        long waited = now() - startNanos;
        synchronized (this) {
            if (attemptEnded || !policy.mayStart(run, waited)) {
                return;
            }
            try {
                policy.threads().start(rival);
            } catch (BulkheadException | RefusedCallException noThread) {
                return; // The first attempt goes on alone.
            }
            rivalStarted = true;
            if (work != null) {
                work.add(rival);
            }
        }
        rival.whenComplete((value, failure) -> {
            if (HedgePolicy.wins(run, value, failure)) {
                win();
            }
        });
    }

    /**
     * Records that the rival has a result, and interrupts the caller's attempt unless it has ended. The lock prevents
     * the interrupt from hitting code that the caller runs after the race.
     */
    private synchronized void win() {
        if (!attemptEnded) {
            rivalHasWon = true;
            interrupted = !caller.isInterrupted();
            caller.interrupt();
        }
    }

    /**
     * Ends the caller's attempt, clears an interrupt that this race has caused, and returns whether the rival has won.
     */
    private synchronized boolean end() {
        attemptEnded = true;
        if (interrupted) {
            boolean _ = Thread.interrupted();
        }
        return rivalHasWon;
    }

    private synchronized boolean isRivalStarted() {
        return rivalStarted;
    }

    /**
     * Waits for the rival. If the rival's outcome is classified as an answer, it replaces the outcome of the caller's
     * attempt.
     */
    private @Nullable Object awaitRival(@Nullable Object value, @Nullable Throwable failure) throws Throwable {
        Object second = null;
        Throwable secondFailure = null;
        try {
            second = AttemptThreads.await(rival, run.environment());
        } catch (ExecutionException failed) {
            secondFailure = failed.getCause() == null ? failed : failed.getCause();
        } catch (InterruptedException stop) {
            policy.meters().ended(false);
            policy.threads().abandon(rival, true);
            Interrupts.restoreUnlessDeclared(run.method().method(), stop);
            if (failure != null) {
                Suppressed.add(stop, failure);
            }
            throw stop;
        }
        boolean wins = HedgePolicy.wins(run, second, secondFailure);
        policy.meters().ended(wins);
        if (wins) {
            policy.took(now() - startNanos);
            policy.won(run);
            return outcome(second, secondFailure);
        }
        if (failure != null && secondFailure != null) {
            Suppressed.add(failure, secondFailure);
        }
        return outcome(value, failure);
    }

    private static @Nullable Object outcome(@Nullable Object value, @Nullable Throwable failure) throws Throwable {
        if (failure != null) {
            throw failure;
        }
        return value;
    }

    private long now() {
        return run.environment().clock().nanoTime();
    }
}
