package dev.reknit.runtime;

import dev.reknit.runtime.time.Scheduler;
import dev.reknit.runtime.time.Scheduler.Cancellable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The stage that the caller of a guarded asynchronous method receives. Its outcome may take several attempts and
 * delays. Cancelling it cancels the current attempt or delay. Completing it from outside also completes the current
 * attempt, because the method's code may be waiting for that. Once it is done, no further attempt starts. Attempts run
 * with the environment, context and deadline of the call.
 *
 * <p>The call is in one <i>step</i> at a time: an attempt or the wait for an admission
 * ({@link #beginStep}), or a delay ({@link #after}). The driver ends the call with {@link #succeed} or {@link #fail}. The
 * inherited {@code cancel} and {@code complete} methods are for the caller, and also end the current step.
 *
 * @hidden Internal; not part of the API.
 */
public class GuardedStage extends DependentStage<Object> {
    private final CapturedContext context;

    /** See {@link #onAbandoned(Runnable)}. */
    private Runnable onAbandoned = () -> {};

    // The current step of the call: a delay, an attempt, or the wait for an admission. Guarded by this.
    private @Nullable Cancellable currentDelay;
    private @Nullable CompletionStage<?> currentAttempt;
    private @Nullable CompletionStage<?> currentAdmission;

    /** Whether the caller has ended the current step, and so misses those that begin later. Guarded by this. */
    private boolean hasEndedStep;

    /** The latest attempt that was passed to {@link #recordFuture}; null if there is none. */
    private volatile @Nullable FutureStage lastFuture;

    /**
     * Creates the stage of a call.
     *
     * @param token a new object, by which dependent stages identify this call
     */
    GuardedStage(CapturedContext carried, Origin token) {
        super(/* origin= */ token);
        this.context = carried;
    }

    /**
     * Sets the action that runs when an attempt or delay ends after this stage is done; at most once for each. Call it
     * before the first step.
     */
    final void onAbandoned(Runnable action) {
        onAbandoned = action;
    }

    /** Gives the call a driver and a current step, if it has none yet. */
    void wake() {}

    final CapturedContext context() {
        return context;
    }

    /** Returns the value of this stage, which the caller may have completed itself; null if it has none. */
    final @Nullable Object received() {
        return isCompletedExceptionally() ? null : getNow(null);
    }

    /** Continues the call after a delay, on a thread of the scheduler. */
    void after(Scheduler scheduler, long nanos, Runnable next) {
        // The timer and a cancellation race to end the delay. Only the one that sets this flag first acts.
        AtomicBoolean delayEnded = new AtomicBoolean();
        Cancellable delay;
        synchronized (this) {
            currentAttempt = null;
            currentAdmission = null;
            // Scheduled under the lock. Otherwise a task that starts at once could register its attempt before this
            // method stores the timer, and a cancellation would miss that attempt.
            Cancellable timer = scheduler.schedule(nanos, () -> {
                if (!delayEnded.getAndSet(true)) {
                    resume(next);
                }
            });
            delay = () -> {
                timer.cancel();
                if (!delayEnded.getAndSet(true)) {
                    onAbandoned.run();
                }
            };
            // If the task has already run, the delay is no longer the current step.
            if (!delayEnded.get()) {
                currentDelay = delay;
            }
        }
        // A cancellation before the delay was stored has missed it.
        if (isCancelled()) {
            delay.cancel();
        }
    }

    /**
     * Records the future that an attempt has returned. Some futures throw a failure from {@code get} without wrapping
     * it, and the {@code get} of this stage then does the same.
     */
    void recordFuture(FutureStage attempt) {
        lastFuture = attempt;
    }

    @Override
    public Object get() throws InterruptedException, ExecutionException {
        try {
            return super.get();
        } catch (ExecutionException failed) {
            throw rethrowIfAttemptUnwraps(failed);
        }
    }

    @Override
    public Object get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
        try {
            return super.get(timeout, unit);
        } catch (ExecutionException failed) {
            throw rethrowIfAttemptUnwraps(failed);
        }
    }

    /** Throws the cause if the attempt's own future threw it unwrapped; otherwise returns the exception. */
    private ExecutionException rethrowIfAttemptUnwraps(ExecutionException failed) {
        FutureStage attempt = lastFuture;
        if (attempt != null) {
            attempt.rethrowIfUnwrapped(failed.getCause());
        }
        return failed;
    }

    /** Completes the call with its final value. Returns false if the caller has ended it before. */
    public boolean succeed(@Nullable Object value) {
        return super.complete(value);
    }

    /** Completes the call with its final failure. Returns false if the caller has ended it before. */
    public boolean fail(Throwable failure) {
        return super.completeExceptionally(failure);
    }

    @Override
    public boolean cancel(boolean mayInterruptIfRunning) {
        boolean cancelled = super.cancel(mayInterruptIfRunning);
        if (cancelled) {
            endCurrentStep(attempt -> Stages.cancel(attempt, mayInterruptIfRunning));
        }
        return cancelled;
    }

    @Override
    public boolean complete(@Nullable Object value) {
        boolean completed = super.complete(value);
        if (completed) {
            endCurrentStep(attempt -> Stages.complete(attempt, value));
        }
        return completed;
    }

    @Override
    public boolean completeExceptionally(Throwable failure) {
        boolean completed = super.completeExceptionally(failure);
        if (completed) {
            endCurrentStep(attempt -> Stages.completeExceptionally(attempt, failure));
        }
        return completed;
    }

    /** Records the current step, and cancels it if the caller has cancelled this stage meanwhile. */
    void beginStep(@Nullable CompletionStage<?> attempt, @Nullable CompletionStage<?> admission) {
        boolean isMissed;
        synchronized (this) {
            currentDelay = null;
            currentAttempt = attempt;
            currentAdmission = admission;
            isMissed = hasEndedStep;
        }
        if (isMissed && isCancelled()) {
            Stages.cancel(attempt, true);
            Stages.cancel(admission, true);
        }
    }

    /**
     * Cancels the current delay or admission, or ends the current attempt in the given way. No lock is held meanwhile,
     * because that may run the application's code.
     */
    private void endCurrentStep(Consumer<@Nullable CompletionStage<?>> endAttempt) {
        wake();
        Cancellable delay;
        CompletionStage<?> attempt;
        CompletionStage<?> admission;
        synchronized (this) {
            hasEndedStep = true;
            delay = currentDelay;
            attempt = currentAttempt;
            admission = currentAdmission;
        }
        if (delay != null) {
            delay.cancel();
        }
        Stages.cancel(admission, true);
        endAttempt.accept(attempt);
    }

    /** Continues the call on the caller's executor, or else on this thread. */
    void resume(Runnable next) {
        Executor executor = context.executor();
        if (executor == null) {
            resumeHere(next);
        } else {
            executor.execute(() -> resumeHere(next));
        }
    }

    /** Runs the next step in the call's context, or {@code onAbandoned} if this stage is done. */
    void resumeHere(Runnable next) {
        Runnable step = isDone() ? onAbandoned : next;
        runInContext(() -> {
            step.run();
            return null;
        });
    }

    final void runInContext(CapturedContext.Task task) {
        try {
            context.run(task);
        } catch (Throwable broken) {
            // Fail the stage. Otherwise the failure would be lost, and the caller would wait forever.
            fail(broken);
        }
    }
}
