package dev.reknit.async.internal;

import dev.reknit.runtime.DeferredResult;
import dev.reknit.runtime.LazyCall;
import dev.reknit.runtime.LazyStage;
import java.util.Deque;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import kotlin.ResultKt;
import kotlin.Unit;
import kotlin.coroutines.Continuation;
import kotlin.coroutines.CoroutineContext;
import kotlin.coroutines.SafeContinuation;
import kotlin.coroutines.intrinsics.IntrinsicsKt;
import kotlinx.coroutines.BuildersKt;
import kotlinx.coroutines.CompletableDeferred;
import kotlinx.coroutines.CompletableDeferredKt;
import kotlinx.coroutines.CompletableJob;
import kotlinx.coroutines.CoroutineStart;
import kotlinx.coroutines.Dispatchers;
import kotlinx.coroutines.GlobalScope;
import kotlinx.coroutines.Job;
import kotlinx.coroutines.JobKt;
import kotlinx.coroutines.SupervisorKt;
import kotlinx.coroutines.flow.Flow;
import kotlinx.coroutines.flow.FlowCollector;
import kotlinx.coroutines.flow.FlowKt;
import org.jspecify.annotations.Nullable;

/**
 * One collection of a guarded Kotlin flow. Each attempt is a child coroutine of the collector. It stops at its first
 * element until the policies have chosen it, and then calls the collector directly, so an exception of the collector
 * passes through the flow as it does without a guard. The collection ends when all attempts have ended. Thread-safe.
 */
final class FlowCollection extends LazyCall<Flow<Object>> {
    /** Stands in for a null first element, which the policies would take for an empty flow. */
    private static final Object NULL = new Object();

    private final FlowCollector<Object> collector;
    private final CoroutineContext context;
    private final SafeContinuation<Object> caller;

    /** The parent of the attempts, and a child of the collector's job. */
    private final CompletableJob supervisor;

    /** The attempts that have not ended, the latest first. */
    private final Deque<Attempt> running = new ConcurrentLinkedDeque<>();

    /** The thread that is in {@link #collect}, on which an attempt needs no dispatch; null afterwards. */
    private volatile @Nullable Thread collecting;

    /** The failure of the collection; null if it has none so far. */
    private volatile @Nullable Throwable failure;

    @SuppressWarnings("unchecked") // The continuation receives Unit or a failure.
    FlowCollection(KotlinFlowResult adapter, FlowCollector<Object> collector, Continuation<? super Unit> continuation) {
        super(adapter);
        this.collector = collector;
        this.context = continuation.getContext();
        this.caller = new SafeContinuation<>(IntrinsicsKt.intercepted((Continuation<Object>) continuation));
        this.supervisor = SupervisorKt.SupervisorJob(context.get(Job.Key));
    }

    /** Runs the collection, and returns as a suspend function does. */
    @Nullable
    Object collect(DeferredResult.Call<Flow<Object>> call) {
        supervisor.invokeOnCompletion(cancellation -> {
            cancel(); // Only now, so that permits and locks are held during the cleanup.
            Throwable own = failure;
            Throwable thrown = own == null && cancellation != null ? supervisor.getCancellationException() : own;
            caller.resumeWith(thrown == null ? Unit.INSTANCE : ResultKt.createFailure(thrown));
            return Unit.INSTANCE;
        });
        collecting = Thread.currentThread();
        try {
            run(call);
        } finally {
            collecting = null;
        }
        return caller.getOrThrow();
    }

    @Override
    public LazyStage apply(Flow<Object> result) {
        return new Attempt(result);
    }

    @Override
    protected @Nullable CompletableFuture<?> rest(Object first) {
        Attempt attempt = beganWith(first);
        return attempt == null ? null : attempt.whole;
    }

    private @Nullable Attempt beganWith(@Nullable Object first) {
        for (Attempt each : running) {
            if (first != null && each.first == first && !each.isDiscarded()) {
                return each;
            }
        }
        return null;
    }

    @Override
    protected void succeeded(@Nullable Object first) {
        Attempt attempt = beganWith(first);
        if (attempt == null && first != null) { // A policy, such as a fallback handler, has supplied the element.
            attempt = new Attempt(FlowKt.flowOf(first == NULL ? null : first));
        }
        if (attempt != null) {
            attempt.chosen.complete(Unit.INSTANCE);
            LazyStage.start(attempt);
        }
        finish(attempt);
    }

    @Override
    protected void failed(Throwable thrown) {
        failure = thrown;
        finish(null);
    }

    private void finish(@Nullable Attempt kept) {
        for (Attempt each : running) {
            if (each != kept) {
                each.whole.cancel(true);
            }
        }
        supervisor.complete();
    }

    /** The coroutine of one attempt, and the stage of its first element. */
    private final class Attempt extends LazyStage {
        private final Flow<Object> source;
        private final CompletableDeferred<Unit> chosen = CompletableDeferredKt.CompletableDeferred((Job) null);
        private volatile @Nullable Object first;

        /** Completes when the coroutine has ended. Cancelling it cancels the coroutine. */
        private final CompletableFuture<@Nullable Void> whole = new CompletableFuture<>() {
            @Override
            public boolean cancel(boolean mayInterruptIfRunning) {
                stop(/* here= */ true);
                return false;
            }
        };

        Attempt(Flow<Object> source) {
            this.source = source;
        }

        boolean isDiscarded() {
            return isStopped();
        }

        @Override
        @SuppressWarnings("ReferenceEquality") // Threads are compared by identity.
        protected void begin() {
            running.addFirst(this);
            // Both modes run the block even if the collector is cancelled, so that the block can report the end.
            boolean isInline = Thread.currentThread() == collecting;
            var unused = BuildersKt.async(
                    GlobalScope.INSTANCE,
                    Dispatchers.getUnconfined().plus(context).plus(supervisor),
                    isInline ? CoroutineStart.UNDISPATCHED : CoroutineStart.ATOMIC,
                    (scope, continuation) -> {
                        Job job = JobKt.getJob(scope.getCoroutineContext());
                        job.invokeOnCompletion(this::ended);
                        onCancel(() -> job.cancel(new CancellationException("a policy has cancelled this attempt")));
                        JobKt.ensureActive(job);
                        return FlowKt.onEach(source, this::awaitChoice).collect(this::emit, continuation);
                    });
        }

        private @Nullable Object awaitChoice(@Nullable Object element, Continuation<? super Unit> next) {
            if (first == null && !isStopped()) {
                first = element == null ? NULL : element;
                complete(first);
            }
            return chosen.await(next);
        }

        /** Emits in the collector's context, which a flow that encloses this one insists on. */
        @SuppressWarnings("unchecked") // The continuation receives Unit or a failure.
        private @Nullable Object emit(@Nullable Object element, Continuation<? super Unit> next) {
            return collector.emit(element, new Resumption(context, (Continuation<Object>) next));
        }

        private Unit ended(@Nullable Throwable thrown) {
            running.remove(this);
            whole.complete(null);
            if (chosen.isCompleted() || (supervisor.isCancelled() && !(thrown instanceof CancellationException))) {
                failure = thrown != null ? thrown : failure;
            } else if (supervisor.isCancelled()) {
                return Unit.INSTANCE; // The collector's cancellation is no failure of the attempt.
            } else if (thrown == null) {
                complete(null);
            } else {
                completeExceptionally(thrown);
            }
            return Unit.INSTANCE;
        }
    }

    /** Resumes an attempt on its dispatcher after the collector has suspended. */
    private record Resumption(CoroutineContext context, Continuation<Object> attempt) implements Continuation<Object> {
        @Override
        public CoroutineContext getContext() {
            return context;
        }

        @Override
        public void resumeWith(Object outcome) {
            IntrinsicsKt.intercepted(attempt).resumeWith(outcome);
        }
    }
}
