package dev.reknit.runtime;

import dev.reknit.runtime.LayerChain.Step;
import dev.reknit.runtime.internal.Interrupts;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Drives an asynchronous {@link Run}. No thread blocks: each step runs on the thread that completed the previous one.
 * Only one thread drives at a time; it hands over by the completion of a stage or the start of a scheduled task.
 */
final class StageDriver {
    private final Run run;
    private final LayerChain layers;
    private final GuardedStage result;

    StageDriver(Run run) {
        this.run = run;
        this.layers = run.layers();
        this.result = new GuardedStage(run.carried(), this::cancelled);
        run.stages().callerHolds(result);
    }

    /** Waits for the stage of the first attempt, and returns the caller's stage. */
    CompletableFuture<Object> follow(@Nullable Object stage) {
        // The woven method leaves admissions only after the stage has completed normally, so this does not block.
        if (layers.hasLeftInnerLayers() && stage instanceof CompletableFuture<?> complete) {
            drive(layers.firstReturned(complete.join()));
            return result;
        }
        Object started = run.staged(stage);
        if (started instanceof CompletionStage<?>) {
            drive(await(layers.started(started), /* attempt= */ true));
        } else {
            drive(layers.firstReturned(started));
        }
        return result;
    }

    /** Continues after a first attempt that threw or was not made. */
    CompletableFuture<Object> failed(Throwable failure) {
        drive(layers.firstFailed(failure));
        // All threads share a detour, and would contend for its lock to read its cause.
        if (!(failure instanceof Detour) && Interrupts.isReportedBy(failure)) {
            // Restores the interrupt status, since the caller gets a stage and cannot catch the exception.
            Thread.currentThread().interrupt();
        }
        return result;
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
            };
        }
    }

    private void cancelled() {
        layers.cancelled();
        run.preempted(received());
    }

    /** Returns the value of the caller's stage, which the caller may have completed itself; null if it has none. */
    private @Nullable Object received() {
        return result.isCompletedExceptionally() ? null : result.getNow(null);
    }

    private @Nullable Step done() {
        Throwable failure = run.failure();
        if (failure == null) {
            result.succeed(run.value());
            if (received() != run.value()) {
                run.preempted(received());
            }
        } else {
            result.fail(failure);
            GivenUp.completed(failure);
        }
        return null;
    }

    private @Nullable Step proceedAfterDelay() {
        long nanos = layers.waitNanos();
        if (nanos == 0) {
            return layers.proceed();
        }
        result.after((delay, task) -> Pause.schedule(run, delay, task), nanos, () -> drive(layers.proceed()));
        return null;
    }

    private @Nullable Step admission() {
        AtomicReference<@Nullable Throwable> rejection = new AtomicReference<>();
        boolean wasComplete = result.await(
                layers.pendingAdmission(),
                (ignored, failure) -> rejection.set(failure),
                () -> drive(admitted(rejection.get())));
        return wasComplete ? admitted(rejection.get()) : null;
    }

    private Step admitted(@Nullable Throwable rejection) {
        return rejection == null ? layers.admitted() : layers.rejected(rejection);
    }

    private @Nullable Step attempt() {
        Object stage;
        run.attempts().begin();
        try {
            stage = run.attempts().start();
        } catch (Throwable failure) {
            run.fail(failure);
            run.attempts().ended();
            return layers.ended();
        }
        return await(stage, /* attempt= */ true);
    }

    /** Waits for the stage that a layer, such as a fallback, has supplied as the outcome. */
    private @Nullable Step answer() {
        Object stage;
        try {
            stage = run.staged(run.value());
        } catch (Throwable failure) {
            run.fail(failure);
            return layers.answered();
        }
        return await(stage, /* attempt= */ false);
    }

    /**
     * Takes the outcome of a stage, now if it is complete and otherwise by a callback.
     *
     * @param attempt true for the stage of an attempt; false for one that a layer has supplied
     */
    private @Nullable Step await(@Nullable Object candidate, boolean attempt) {
        if (!(candidate instanceof CompletionStage<?> stage)) {
            run.succeed(candidate);
            return settle(attempt);
        }
        boolean wasComplete = result.follow(
                stage,
                (value, failure) -> {
                    if (failure == null) {
                        run.succeed(value);
                    } else {
                        run.fail(failure);
                    }
                },
                () -> drive(settle(attempt)));
        return wasComplete ? settle(attempt) : null;
    }

    private Step settle(boolean attempt) {
        if (!attempt) {
            return layers.answered();
        }
        run.attempts().ended();
        return layers.ended();
    }
}
