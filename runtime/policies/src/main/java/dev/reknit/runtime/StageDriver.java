package dev.reknit.runtime;

import dev.reknit.runtime.LayerChain.Step;
import dev.reknit.runtime.internal.Interrupts;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Drives an asynchronous {@link Run}. No thread blocks: each step runs on the thread that completed the previous one.
 * Only one thread drives at a time; it hands over by the completion of a stage or the start of a scheduled task.
 *
 * <p>While a {@link LazyStage} is starting, its value passes the layers at once, and may end the call. Every other step
 * waits until the start has returned, so attempts neither overlap nor pile up on the stack.
 *
 * <p>An attempt that returns null instead of a stage has returned normally, so the layers see the value null and repeat
 * nothing. The caller gets null, as without policies. If it already holds a stage, that stage fails.
 */
final class StageDriver {
    private final Run run;
    private final LayerChain layers;
    private final GuardedStage result;

    /** Whether the outcome is that of an attempt that has returned null instead of a stage. */
    private boolean lacksStage;

    /** Whether the call has ended with such an outcome. */
    private volatile boolean endedWithoutStage;

    @SuppressWarnings("unchecked") // AttemptStages checks the type of each result.
    StageDriver(Run run) {
        this.run = run;
        this.layers = run.layers();
        LazyCall<?> subscription = run.attempts().guardedSubscription();
        if (subscription != null) {
            run.stages().deferBy(subscription.adapter, (LazyCall<Object>) subscription, /* rest= */ null);
        }
        this.result = new GuardedStage(run.carried(), new DependentStage.Origin(/* state= */ 0));
        result.onAbandoned(this::cancelled);
        run.stages().callerHolds(result);
    }

    /** Creates the driver of a pending call that wakes. */
    StageDriver(Run run, PendingCall call) {
        this.run = run;
        this.layers = run.layers();
        this.result = call;
        result.onAbandoned(this::cancelled);
    }

    /**
     * Follows the first attempt of a pending call that wakes.
     *
     * @param hasOutcome whether the attempt has woken the call, so that no layer needs to watch it
     * @return the action to run once the start of the attempt has returned
     */
    Runnable resume(CompletableFuture<?> attempt, boolean hasOutcome) {
        Object work = run.staged(attempt);
        CompletionStage<?> stage =
                (CompletionStage<?>) Objects.requireNonNull(hasOutcome ? work : layers.started(work));
        result.beginStep(stage, /* admission= */ null);
        Wait wait = new OutcomeWait(/* attempt= */ true, work instanceof LazyStage);
        stage.whenComplete(wait);
        return () -> drive(wait.started());
    }

    /** Continues a call whose first attempt has returned, without a run if possible. Returns the caller's stage. */
    @SuppressWarnings("unchecked") // PendingCall checks the type of the result.
    static @Nullable CompletableFuture<Object> follow(
            PolicyChain chain,
            long @Nullable [] tickets,
            @Nullable Object result,
            @Nullable Object self,
            @Nullable Object[] arguments,
            @Nullable Attempt body) {
        LazyCall<Object> subscription =
                body instanceof LazyCall.Source<?> source ? (LazyCall<Object>) source.subscription() : null;
        CompletableFuture<Object> pending = subscription == null || PendingCall.suits(subscription)
                ? PendingCall.begin(chain, tickets, result, self, arguments, body, subscription)
                : null;
        return pending != null
                ? pending
                : new StageDriver(new Run(chain, self, arguments, tickets, body, /* timedFor= */ 0)).follow(result);
    }

    /** Waits for the stage of the first attempt, and returns the caller's stage. */
    @Nullable
    CompletableFuture<Object> follow(@Nullable Object stage) {
        // The woven method leaves admissions only after the stage has completed normally, so this does not block.
        if (layers.hasLeftInnerLayers() && stage instanceof CompletableFuture<?> complete) {
            drive(layers.firstReturned(complete.join()));
            return result;
        }
        Object started = run.staged(stage);
        if (started instanceof CompletionStage<?>) {
            drive(await(layers.started(started), started, /* attempt= */ true));
        } else {
            lacksStage = Stages.isMissing(started, run.method());
            drive(layers.firstReturned(started));
        }
        return forCaller();
    }

    /** Continues after a first attempt that threw or was not made. */
    @Nullable
    CompletableFuture<Object> failed(Throwable failure) {
        drive(layers.firstFailed(failure));
        // All threads share a SlowPathSignal, and would contend for its lock to read its cause.
        if (!(failure instanceof SlowPathSignal)
                && run.stages().adapter() == null
                && Interrupts.isReportedBy(failure)) {
            // Restores the interrupt status, since the caller gets a stage and cannot catch the exception.
            Thread.currentThread().interrupt();
        }
        return forCaller();
    }

    /** Returns the method's result, which is never null for a subscription or other deferred work. */
    private @Nullable CompletableFuture<Object> forCaller() {
        return endedWithoutStage && !run.stages().isDeferred() ? null : result;
    }

    /** Runs steps until one has to wait. A null step means that a callback will continue. */
    private void drive(@Nullable Step first) {
        Step step = first;
        while (step != null) {
            if (result.isDone()) {
                cancelled();
                return;
            }
            step = switch (step) {
                case DONE -> done();
                case WAIT -> proceedAfterDelay();
                case ADMISSION -> admission();
                case ATTEMPT -> attempt();
                case AWAIT -> answer();
                case MOVE -> layers.settle();
            };
        }
    }

    private void cancelled() {
        layers.cancelled();
        run.preempted(result.received());
    }

    private @Nullable Step done() {
        Throwable failure = run.failure();
        if (failure == null && lacksStage && run.value() == null) {
            endedWithoutStage = true;
            result.fail(Stages.missing(run.method()));
        } else if (failure == null) {
            if (!result.succeed(run.value())) {
                run.preempted(result.received());
            }
        } else {
            result.fail(failure);
            ExhaustedRetries.completed(failure);
        }
        return null;
    }

    private @Nullable Step proceedAfterDelay() {
        lacksStage = false;
        long nanos = layers.waitNanos();
        if (nanos == 0) {
            return layers.proceed();
        }
        result.after((delay, task) -> Pause.schedule(run, delay, task), nanos, () -> drive(layers.proceed()));
        return null;
    }

    private @Nullable Step admission() {
        CompletionStage<?> admission = layers.pendingAdmission();
        result.beginStep(/* attempt= */ null, admission);
        Wait wait = new Wait() {
            private @Nullable Throwable rejection;

            @Override
            public void accept(@Nullable Object ignored, @Nullable Throwable failure) {
                rejection = failure == null ? null : Stages.unwrapped(failure);
                arrive();
            }

            @Override
            Step next() {
                return rejection == null ? layers.admitted() : layers.rejected(rejection);
            }
        };
        return wait.follow(admission, /* work= */ null);
    }

    private @Nullable Step attempt() {
        Object work;
        Object stage;
        run.attempts().begin();
        try {
            work = run.attempts().start();
            stage = layers.started(work);
        } catch (Throwable failure) {
            run.fail(failure);
            return settle(/* attempt= */ true);
        }
        return await(stage, work, /* attempt= */ true);
    }

    /** Waits for the stage that a layer, such as a fallback, has supplied as the outcome. */
    private @Nullable Step answer() {
        Object stage;
        try {
            stage = run.stages().start(run.value(), /* ofAttempt= */ false);
        } catch (Throwable failure) {
            run.fail(failure);
            return layers.answered();
        }
        return await(stage, stage, /* attempt= */ false);
    }

    /**
     * Takes the outcome of a stage, now if it is complete and otherwise by a callback.
     *
     * @param work the stage before the layers have wrapped it
     * @param attempt true for the stage of an attempt; false for one that a layer has supplied
     */
    private @Nullable Step await(@Nullable Object candidate, @Nullable Object work, boolean attempt) {
        lacksStage = attempt && Stages.isMissing(candidate, run.method());
        if (!(candidate instanceof CompletionStage<?> stage)) {
            run.succeed(candidate);
            return settle(attempt);
        }
        result.beginStep(stage, /* admission= */ null);
        return new OutcomeWait(attempt, work instanceof LazyStage).follow(stage, work);
    }

    private Step settle(boolean attempt) {
        if (!attempt) {
            return layers.answered();
        }
        run.attempts().ended();
        return layers.ended();
    }

    /**
     * The wait for one stage. Of the thread that begins the wait and the thread that completes the stage, the one that
     * arrives second continues the call; the first of them sets the flag.
     */
    @SuppressWarnings("serial") // It is never serialized.
    private abstract class Wait extends AtomicBoolean implements BiConsumer<@Nullable Object, @Nullable Throwable> {
        /** Returns the step that follows the completion of the stage. */
        abstract Step next();

        /** Follows a stage and starts its work. Returns the next step; null if this thread does not continue. */
        final @Nullable Step follow(CompletionStage<?> stage, @Nullable Object work) {
            stage.whenComplete(this);
            LazyStage.start(work);
            return started();
        }

        /** Called once the start of the work has returned; see {@link #follow}. */
        final @Nullable Step started() {
            if (!getAndSet(true)) {
                return null;
            }
            // The layers must not mistake the caller's cancellation for an outcome; drive() handles it at any step.
            return result.isDone() ? Step.DONE : next();
        }

        /** Called once the stage has completed. */
        final void arrive() {
            if (getAndSet(true)) {
                result.resume(() -> drive(next()));
            }
        }
    }

    /** The wait for the outcome of an attempt or a layer. */
    @SuppressWarnings("serial") // It is never serialized.
    private final class OutcomeWait extends Wait {
        private final boolean attempt;
        private final boolean isLazy;

        /** The decision of the layers, if a value has passed them before {@link #arrive}. */
        private @Nullable Step decided;

        OutcomeWait(boolean attempt, boolean isLazy) {
            this.attempt = attempt;
            this.isLazy = isLazy;
        }

        @Override
        public void accept(@Nullable Object value, @Nullable Throwable failure) {
            if (failure != null) {
                run.fail(Stages.unwrapped(failure));
                arrive();
                return;
            }
            run.succeed(value);
            Executor executor = run.stages().callersExecutor();
            ReactiveResult<?> adapter = run.stages().adapter();
            if (executor != null && adapter != null) {
                adapter.deliver(
                        executor,
                        () -> result.resumeHere(() -> {
                            layers.moveBeforeFailure();
                            pass(settle(attempt));
                        }));
            } else if (isLazy) {
                result.resume(() -> pass(settle(attempt)));
            } else {
                arrive();
            }
        }

        private void pass(Step step) {
            if (step == Step.MOVE) {
                result.resume(() -> pass(layers.settle()));
            } else if (step == Step.DONE) {
                drive(step);
            } else {
                decided = step;
                arrive();
            }
        }

        @Override
        Step next() {
            return decided != null ? decided : settle(attempt);
        }
    }
}
