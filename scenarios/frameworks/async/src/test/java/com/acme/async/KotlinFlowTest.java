package com.acme.async;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofMillis;
import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.TimeoutException;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import kotlin.Unit;
import kotlin.coroutines.EmptyCoroutineContext;
import kotlinx.coroutines.BuildersKt;
import kotlinx.coroutines.CompletableDeferred;
import kotlinx.coroutines.CompletableDeferredKt;
import kotlinx.coroutines.CoroutineStart;
import kotlinx.coroutines.Deferred;
import kotlinx.coroutines.Dispatchers;
import kotlinx.coroutines.ExecutorsKt;
import kotlinx.coroutines.GlobalScope;
import kotlinx.coroutines.Job;
import kotlinx.coroutines.NonCancellable;
import kotlinx.coroutines.YieldKt;
import kotlinx.coroutines.channels.BufferOverflow;
import kotlinx.coroutines.flow.Flow;
import kotlinx.coroutines.flow.FlowKt;
import kotlinx.coroutines.flow.MutableSharedFlow;
import kotlinx.coroutines.flow.SharedFlowKt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The end and the start of the collection of a guarded Kotlin flow. */
@ReknitTest(manual = true)
@Timeout(60)
class KotlinFlowTest {
    private final List<String> steps = new CopyOnWriteArrayList<>();
    private final CompletableDeferred<Unit> cleaned = CompletableDeferredKt.CompletableDeferred((Job) null);

    private static Flow<String> guarded(Flow<String> source, String... policies) {
        return EarlyElementsTest.returning(Kind.KOTLIN_FLOW, source, policies).kotlinFlow();
    }

    private static Deferred<String> first(Flow<String> flow) {
        return BuildersKt.async(
                GlobalScope.INSTANCE,
                Dispatchers.getUnconfined(),
                CoroutineStart.UNDISPATCHED,
                (scope, continuation) -> FlowKt.first(flow, continuation));
    }

    /** Returns a flow whose {@code finally} block suspends until the test ends it. */
    private Flow<String> withCleanup(Flow<String> source) {
        return FlowKt.onCompletion(
                source,
                (collector, cause, continuation) -> BuildersKt.<Unit>withContext(
                        NonCancellable.INSTANCE, (scope, next) -> cleaned.await(next), continuation));
    }

    private static Flow<String> silent() {
        return SharedFlowKt.MutableSharedFlow(0, 1, BufferOverflow.SUSPEND);
    }

    @Test
    void first_returnsAfterTheCleanup() {
        Deferred<String> result = first(guarded(withCleanup(FlowKt.flowOf("a", "b")), "Retry", "Bulkhead"));
        assertThat(result.isCompleted()).isFalse();

        cleaned.complete(Unit.INSTANCE);

        assertThat(result.getCompleted()).isEqualTo("a");
    }

    @Test
    void cleanupFails_theCallerGetsItsException() {
        Deferred<String> result = first(guarded(withCleanup(FlowKt.flowOf("a", "b")), "Retry"));

        cleaned.completeExceptionally(new IOException("not closed"));

        assertThat(result.getCompletionExceptionOrNull()).hasMessage("not closed");
    }

    @Test
    void collectorIsCancelled_thePermitIsHeldDuringTheCleanup(VirtualTime time) {
        Deferred<String> result = first(guarded(withCleanup(silent()), "Retry", "Bulkhead"));
        result.cancel((java.util.concurrent.CancellationException) null);
        Deferred<String> queued = first(guarded(FlowKt.flowOf("a"), "Retry", "Bulkhead"));
        time.advance(ZERO);
        assertThat(List.of(result, queued)).noneMatch(Job::isCompleted);

        cleaned.complete(Unit.INSTANCE);
        time.advance(ZERO);

        assertThat(result.isCompleted()).isTrue();
        assertThat(queued.getCompleted()).isEqualTo("a");
    }

    @Test
    void timeout_failsAfterTheCleanup(VirtualTime time) {
        Deferred<String> result = first(guarded(withCleanup(silent()), "Timeout"));
        time.advance(ofMillis(1_000));
        assertThat(result.isCompleted()).isFalse();

        cleaned.complete(Unit.INSTANCE);

        assertThat(result.getCompletionExceptionOrNull()).isInstanceOf(TimeoutException.class);
    }

    @Test
    void sharedFlowIsCollectedUndispatched_theNextEventArrives() throws InterruptedException {
        MutableSharedFlow<String> events = SharedFlowKt.MutableSharedFlow(0, 1, BufferOverflow.SUSPEND);
        Flow<String> guarded = guarded(events, "Retry");

        String received = BuildersKt.runBlocking(EmptyCoroutineContext.INSTANCE, (scope, continuation) -> {
            Deferred<String> event = BuildersKt.async(
                    scope,
                    EmptyCoroutineContext.INSTANCE,
                    CoroutineStart.UNDISPATCHED,
                    (inner, next) -> FlowKt.first(guarded, next));
            assertThat(events.getSubscriptionCount().getValue()).isOne();
            events.tryEmit("sold");
            return event.await(continuation);
        });

        assertThat(received).isEqualTo("sold");
    }

    @Test
    void retryWithinAnotherFlow_runsOnTheDispatcherOfASuspendingCollector(VirtualTime time) {
        BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();
        AtomicBoolean dispatching = new AtomicBoolean();
        Flow<String> source = FlowKt.onEach(FlowKt.flowOf("a", "b"), (element, continuation) -> {
            steps.add(element + " " + dispatching);
            if (steps.size() == 1) {
                throw new IllegalStateException("busy");
            }
            return Unit.INSTANCE;
        });
        Flow<String> guarded = guarded(source, "Retry");
        Flow<String> enclosing = FlowKt.<String>flow(guarded::collect);
        Deferred<Unit> result = BuildersKt.async(
                GlobalScope.INSTANCE,
                ExecutorsKt.from((java.util.concurrent.Executor) tasks::add),
                CoroutineStart.UNDISPATCHED,
                (scope, continuation) -> enclosing.collect((element, next) -> YieldKt.yield(next), continuation));

        time.advance(ofMillis(100));
        dispatching.set(true);
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }

        assertThat(result.getCompletionExceptionOrNull()).isNull();
        assertThat(steps).containsExactly("a false", "a true", "b true");
    }
}
