package dev.reknit.runtime;

import dev.reknit.runtime.LayerChain.Step;
import dev.reknit.runtime.internal.VerticleQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Drives a blocking {@link Run} on the caller's thread. It waits where the layers demand it, and returns whenever the
 * woven method is to run its body, so that stack traces contain no frames of the runtime.
 */
final class CallDriver {
    private CallDriver() {}

    /**
     * Continues after the first attempt has returned.
     *
     * @return the run, which is over or needs another attempt
     * @throws Throwable the final failure of the call
     */
    static Run returned(Run run, @Nullable Object result) throws Throwable {
        run.memory().recall(/* failure= */ null);
        return drive(run, run.layers().firstReturned(result));
    }

    /** Continues after the first attempt threw or was not made; see {@link #returned}. */
    static Run failed(Run run, Throwable failure) throws Throwable {
        if (run.isOver()) {
            return run;
        }
        run.memory().recall(failure);
        return drive(run, run.layers().firstFailed(failure));
    }

    /** Continues after a later attempt, whose outcome the run already has; see {@link #returned}. */
    static Run ended(Run run) throws Throwable {
        run.attempts().ended();
        return drive(run, run.layers().ended());
    }

    private static Run drive(Run run, Step first) throws Throwable {
        LayerChain layers = run.layers();
        Step step = first;
        while (true) {
            switch (step) {
                case DONE -> {
                    run.attempts().occupyThread(/* occupied= */ false);
                    Throwable failure = run.failure();
                    if (failure != null) {
                        throw failure;
                    }
                    return run;
                }
                case WAIT -> {
                    run.attempts().occupyThread(/* occupied= */ true);
                    step = waitFor(run);
                }
                case ADMISSION -> step = admission(layers);
                case AWAIT -> step = layers.settle();
                case ATTEMPT -> {
                    run.attempts().begin();
                    run.attempts().occupyThread(/* occupied= */ true);
                    Invoker attempt = run.attempts().next();
                    if (attempt == null) {
                        return run; // The woven method runs its body.
                    }
                    step = invokeAttempt(attempt, run);
                }
            }
        }
    }

    private static Step invokeAttempt(Invoker attempt, Run run) {
        try {
            run.succeed(attempt.invoke(run.self(), run.arguments()));
        } catch (Throwable failure) {
            run.fail(failure);
        }
        run.attempts().ended();
        return run.layers().ended();
    }

    private static Step waitFor(Run run) {
        try (var _ = Thread.currentThread().isVirtual() ? VerticleQueue.leave() : null) {
            Pause.sleep(run, run.layers().waitNanos());
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
            return run.layers().interrupted();
        }
        return run.layers().proceed();
    }

    /**
     * Blocks until a layer's pending admission completes. Layers should return a stage only for asynchronous methods,
     * but if one does so for a blocking call, the caller waits for that stage.
     */
    private static Step admission(LayerChain layers) {
        CompletableFuture<?> admission = layers.pendingAdmission().toCompletableFuture();
        try {
            admission.get();
        } catch (ExecutionException failed) {
            return layers.rejected(failed.getCause() == null ? failed : failed.getCause());
        } catch (InterruptedException stop) {
            admission.cancel(true);
            return layers.rejected(stop);
        } catch (RuntimeException cancelled) {
            return layers.rejected(cancelled);
        }
        return layers.admitted();
    }
}
