package dev.reknit.kotlin;

import dev.reknit.runtime.DeferredResult;
import dev.reknit.runtime.SuspendedCall;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import kotlin.ResultKt;
import kotlin.Unit;
import kotlin.coroutines.Continuation;
import kotlin.coroutines.ContinuationInterceptor;
import kotlin.coroutines.CoroutineContext;
import kotlin.coroutines.intrinsics.IntrinsicsKt;
import kotlinx.coroutines.CompletableJob;
import kotlinx.coroutines.CoroutineDispatcher;
import kotlinx.coroutines.Dispatchers;
import kotlinx.coroutines.Job;
import kotlinx.coroutines.JobKt;
import org.jspecify.annotations.Nullable;

/**
 * A coroutine that awaits a guarded call. Each attempt is a coroutine with the caller's context and a job of its own.
 *
 * <p>Those jobs are not children of the caller's, which would then have to wait for attempts that have timed out.
 * Cancellation is forwarded instead. It reaches the policies only after the running attempts have ended, so locks and
 * permits are held during their cleanup, and before their outcome does, so it never counts as a failure. Thread-safe.
 */
final class Caller {
    private final Continuation<@Nullable Object> continuation;
    private final Class<?> valueType;
    private final CoroutineContext context;

    /** A child of the caller's job, which completes when that is cancelled. */
    private final CompletableJob watcher;

    private final List<AttemptStage> running = new ArrayList<>(2);

    /** Outcomes of attempts, held back until the cancellation has reached the policies. */
    private final List<Runnable> withheld = new ArrayList<>(0);

    private @Nullable CompletableFuture<?> result;
    private @Nullable CancellationException cancellation;
    private boolean resumed;

    Caller(Continuation<@Nullable Object> continuation, Class<?> valueType) {
        this.continuation = IntrinsicsKt.intercepted(continuation);
        this.valueType = valueType;
        this.context = continuation.getContext();
        this.watcher = JobKt.Job(context.get(Job.Key));
    }

    void start(DeferredResult.Call<Object> call) {
        CompletableFuture<@Nullable Object> started;
        try {
            JobKt.ensureActive(context);
            watcher.invokeOnCompletion(cause -> {
                if (cause != null) {
                    cancel(watcher.getCancellationException());
                }
                return Unit.INSTANCE;
            });
            started = call.make(attempt -> launch((SuspendedCall) attempt));
        } catch (RuntimeException | Error failure) {
            watcher.complete();
            throw failure;
        }
        synchronized (this) {
            result = started;
        }
        var unused = started.whenComplete((value, failure) -> {
            if (claim()) {
                resume(
                        failure != null
                                ? ResultKt.createFailure(failure)
                                : valueType == Unit.class ? Unit.INSTANCE : value);
            }
        });
        finishCancellation();
    }

    private CompletionStage<?> launch(SuspendedCall call) {
        AttemptStage attempt = new AttemptStage(this, call, context);
        synchronized (this) {
            if (cancellation != null) {
                return new CompletableFuture<>(); // The pending cancellation of the call completes it.
            }
            running.add(attempt);
        }
        attempt.start();
        return attempt;
    }

    /** Reports the outcome of an attempt to the policies. */
    void ended(AttemptStage attempt, Runnable report) {
        boolean withhold;
        synchronized (this) {
            running.remove(attempt);
            withhold = cancellation != null;
            if (withhold) {
                withheld.add(report);
            }
        }
        if (withhold) {
            finishCancellation();
        } else {
            report.run();
        }
    }

    private void cancel(CancellationException cause) {
        List<AttemptStage> attempts;
        synchronized (this) {
            if (resumed) {
                return;
            }
            cancellation = cause;
            attempts = List.copyOf(running);
        }
        attempts.forEach(each -> each.stop(cause));
        // The cancelling thread may have a deadline or locks, which queued calls must not inherit.
        dispatch(this::finishCancellation);
    }

    /** Returns whether the outcome of the policies is to be delivered, which it is unless the caller is cancelled. */
    private synchronized boolean claim() {
        resumed |= cancellation == null;
        return cancellation == null;
    }

    private void finishCancellation() {
        CompletableFuture<?> call;
        CancellationException cause;
        synchronized (this) {
            call = result;
            cause = cancellation;
            if (call == null || cause == null || resumed || !running.isEmpty()) {
                return;
            }
            resumed = true;
        }
        call.cancel(true);
        withheld.forEach(Runnable::run);
        // A resource that won the race is delivered, because nobody else would close it.
        Object value = call.isCompletedExceptionally() ? null : call.join();
        resume(value instanceof AutoCloseable ? value : ResultKt.createFailure(cause));
    }

    private void resume(@Nullable Object outcome) {
        watcher.complete();
        if (dispatcher() != null) {
            continuation.resumeWith(outcome);
        } else {
            dispatch(() -> continuation.resumeWith(outcome));
        }
    }

    /** Runs a task on a fresh stack, without the thread-locals of an attempt. */
    void dispatch(Runnable task) {
        Objects.requireNonNullElseGet(dispatcher(), Dispatchers::getDefault).dispatch(context, task);
    }

    /** Returns null if the caller would resume on the current stack. */
    private @Nullable CoroutineDispatcher dispatcher() {
        return context.get(ContinuationInterceptor.Key) instanceof CoroutineDispatcher own
                        && own.isDispatchNeeded(context)
                ? own
                : null;
    }
}
