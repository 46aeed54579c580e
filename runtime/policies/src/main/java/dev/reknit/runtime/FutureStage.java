package dev.reknit.runtime;

import dev.reknit.runtime.time.Scheduler.Cancellable;
import java.lang.reflect.Method;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * Adapts a future to a stage. The stage of a pending future completes on a thread of the scheduler, so that the
 * policies never block the thread that completes the future.
 *
 * <p>A future without a completion callback is polled. Each interval is an eighth of the time elapsed so far, at least
 * {@value #SHORTEST_NANOS} ns and at most {@value #LONGEST_NANOS} ns. Polling therefore adds at most an eighth to the
 * duration, and at most 10 ms.
 */
final class FutureStage extends CompletableFuture<@Nullable Object> {
    private static final long SHORTEST_NANOS = 50_000;
    private static final long LONGEST_NANOS = 10_000_000;

    private final Future<?> future;
    private final Environment environment;
    private final long startNanos;
    private volatile @Nullable Cancellable next;

    /** The unchecked exception that the future's {@code get} threw without a wrapper, if any. */
    private volatile @Nullable RuntimeException unwrapped;

    private FutureStage(Future<?> future, Environment environment) {
        this.future = future;
        this.environment = environment;
        this.startNanos = environment.clock().nanoTime();
    }

    /** Wraps a plain future in a stage, and returns any other result unchanged. */
    static @Nullable Object of(@Nullable Object result, Environment environment) {
        return of(result, environment, /* addListener= */ null);
    }

    /**
     * Wraps a future in a stage, and returns any other result unchanged.
     *
     * @param addListener the future's method that takes a listener and its executor; null if it has none
     */
    static @Nullable Object of(@Nullable Object result, Environment environment, @Nullable Method addListener) {
        if (result instanceof CompletionStage<?> || !(result instanceof Future<?> future)) {
            return result;
        }
        FutureStage stage = new FutureStage(future, environment);
        if (addListener == null || future.isDone() || !stage.listen(addListener)) {
            stage.poll();
        }
        return stage;
    }

    /** Has the future's completion trigger a single poll, and returns whether that was possible. */
    private boolean listen(Method addListener) {
        Executor onScheduler = listener -> {
            if (!isDone()) {
                schedule(0, listener);
            }
        };
        try {
            addListener.invoke(future, (Runnable) this::pollOrFail, onScheduler);
            return true;
        } catch (ReflectiveOperationException | Error unavailable) {
            // The future rejects listeners, or a module or a native image denies the access.
            return false;
        }
    }

    /** Returns whether this and another stage have completed with the same value or failure object. */
    boolean hasOutcomeOf(CompletableFuture<?> other) {
        return isDone()
                && other.isDone()
                && isCompletedExceptionally() == other.isCompletedExceptionally()
                && outcome(this) == outcome(other);
    }

    private static @Nullable Object outcome(CompletableFuture<?> done) {
        return done.handle((value, failure) -> failure == null ? value : Stages.unwrapped(failure))
                .join();
    }

    /** Rethrows a failure unwrapped if the future's own {@code get} threw it unwrapped. */
    void rethrowIfUnwrapped(@Nullable Throwable failure) {
        RuntimeException thrownByGet = unwrapped;
        if (thrownByGet != null && thrownByGet == failure) {
            throw thrownByGet;
        }
    }

    private void poll() {
        if (isDone()) {
            return;
        }
        if (future.isDone()) {
            take();
            return;
        }
        long elapsed = environment.clock().nanoTime() - startNanos;
        schedule(Math.min(LONGEST_NANOS, Math.max(SHORTEST_NANOS, elapsed / 8)), this::pollOrFail);
    }

    private void schedule(long nanos, Runnable poll) {
        next = environment.scheduler().schedule(nanos, poll);
        if (isDone()) {
            stopPolling();
        }
    }

    private void pollOrFail() {
        try {
            poll();
        } catch (RuntimeException | Error broken) {
            completeExceptionally(broken); // No further poll would complete this stage.
        }
    }

    private void take() {
        try {
            complete(valueOfDoneFuture());
        } catch (ExecutionException failed) {
            completeExceptionally(failed.getCause() == null ? failed : failed.getCause());
        } catch (CancellationException cancelled) {
            super.cancel(false);
        } catch (InterruptedException | RuntimeException broken) {
            unwrapped = broken instanceof RuntimeException unchecked ? unchecked : null;
            completeExceptionally(broken);
        }
    }

    /** Hides the thread's interrupt status from {@code get}, which may report it although it need not wait. */
    private @Nullable Object valueOfDoneFuture() throws ExecutionException, InterruptedException {
        boolean wasInterrupted = Thread.interrupted();
        try {
            return future.get();
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    @Override
    public boolean cancel(boolean mayInterruptIfRunning) {
        boolean cancelled = super.cancel(mayInterruptIfRunning);
        if (cancelled) {
            stopPolling();
            future.cancel(mayInterruptIfRunning);
        }
        return cancelled;
    }

    private void stopPolling() {
        Cancellable nextPoll = next;
        if (nextPoll != null) {
            nextPoll.cancel();
        }
    }
}
