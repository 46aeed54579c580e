package com.acme.async;

import static java.time.Duration.ofMillis;
import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.Deadline;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import io.reactivex.rxjava3.core.BackpressureStrategy;
import io.reactivex.rxjava3.core.Flowable;
import io.reactivex.rxjava3.core.Observable;
import io.smallrye.mutiny.Multi;
import io.smallrye.mutiny.subscription.BackPressureStrategy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.SubmissionPublisher;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import kotlin.Unit;
import kotlinx.coroutines.CompletableDeferred;
import kotlinx.coroutines.CompletableDeferredKt;
import kotlinx.coroutines.Job;
import kotlinx.coroutines.flow.FlowKt;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.reactivestreams.Subscription;
import reactor.core.publisher.BaseSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.publisher.FluxSink.OverflowStrategy;

/**
 * Runs random healthy sources with and without a guard. Both must deliver the same elements at the same virtual times,
 * and see the same cancellations.
 */
@ReknitTest(manual = true)
@Tag("each-weaving")
class StreamDifferentialTest {
    private static final long SEED = Long.getLong("reknit.seed", 1);
    private static final int SCRIPTS = 100;

    private final List<String> trace = new ArrayList<>();
    private VirtualTime time;
    private Duration start;

    /**
     * A source and its subscriber.
     *
     * @param gaps the milliseconds before each element, and before the end
     * @param blocks whether the source emits from a loop while it is being subscribed to, or else from timers
     * @param overflow the index of the strategy for missing demand: buffer, drop, latest, fail or ignore
     * @param batch the size of each request; the subscriber makes the next one 300 ms after a batch has arrived
     * @param take the number of elements after which the subscriber cancels
     * @param cancelAt the millisecond at which the subscriber cancels
     */
    private record Script(List<Integer> gaps, boolean blocks, int overflow, long batch, int take, int cancelAt) {
        static Script random(Random random) {
            // The first element precedes the hedge. Later ones may exceed the timeout.
            List<Integer> gaps = new ArrayList<>(List.of(random.nextInt(3) * 20));
            random.ints(random.nextInt(8), 0, 4).forEach(each -> gaps.add(each < 2 ? 0 : each == 2 ? 70 : 1_510));
            return new Script(
                    gaps,
                    random.nextBoolean(),
                    random.nextInt(5),
                    random.nextBoolean() ? Long.MAX_VALUE : 1 + random.nextInt(3),
                    1 + random.nextInt(12),
                    random.nextInt(3) > 0 ? 60_001 : random.nextBoolean() ? 11 : 1_001);
        }
    }

    @ParameterizedTest
    @MethodSource("com.acme.async.Kind#streams")
    void healthySource_behavesAsWithoutAGuard(Kind kind, VirtualTime virtual) {
        time = virtual;
        Random random = new Random(SEED);
        String[] all = {"Fallback", "Retry", "CircuitBreaker", "Timeout", "Bulkhead", "Locked", "Hedge"};
        int elements = 0;
        for (int i = 0; i < SCRIPTS; i++) {
            Script script = Script.random(random);
            Object source = source(kind, script);
            Client plain = EarlyElementsTest.returning(source);
            List<String> expected = run(script, kind.call(plain));
            elements += expected.size();

            List<Flux<String>> guarded = List.of(
                    kind.call(ResultTypesTest.guarded(kind, plain, plain, all)),
                    kind.call(new ResilientClient(plain)),
                    kind.call(new Pools(plain, EarlyElementsTest.returning(source)).failover),
                    kind.call(new Pools(plain, EarlyElementsTest.returning(source)).timed));
            for (int guard = 0; guard < guarded.size(); guard++) {
                assertThat(run(script, guarded.get(guard)))
                        .as("reknit.seed=%d, guard %d, %s", SEED, guard, script)
                        .isEqualTo(expected);
            }
        }
        assertThat(elements).isGreaterThan(2 * SCRIPTS);
    }

    private void record(String signal) {
        trace.add(time.now().minus(start).toMillis() + " " + signal);
    }

    private void after(int millis, Runnable task) {
        time.schedule(ofMillis(millis).toNanos(), task);
    }

    private List<String> run(Script script, Flux<String> stream) {
        trace.clear();
        start = time.now();
        BaseSubscriber<String> subscriber = new BaseSubscriber<>() {
            private int received;

            @Override
            protected void hookOnSubscribe(Subscription subscription) {
                request(script.batch);
            }

            @Override
            protected void hookOnNext(String element) {
                record(element
                        + Deadline.remaining().map(left -> " with a deadline").orElse(""));
                if (++received == script.take) {
                    cancel();
                } else if (received % script.batch == 0) {
                    after(300, () -> request(script.batch));
                }
            }

            @Override
            protected void hookOnComplete() {
                record("complete");
            }

            @Override
            protected void hookOnError(Throwable overflow) {
                record(overflow.getClass().getSimpleName());
            }
        };
        after(script.cancelAt, subscriber::cancel);
        stream.subscribe(subscriber);
        time.advance(ofMillis(70_000));
        return List.copyOf(trace);
    }

    /** Emits the elements from an index on, until the script ends or the source is cancelled. */
    private void emit(Script script, int index, Consumer<String> next, Runnable end, BooleanSupplier cancelled) {
        Runnable step = () -> {
            if (cancelled.getAsBoolean()) {
                record("the source stops");
            } else if (index == script.gaps.size() - 1) {
                end.run();
            } else {
                next.accept("e" + index);
                emit(script, index + 1, next, end, cancelled);
            }
        };
        if (script.blocks) {
            time.advance(ofMillis(script.gaps.get(index)));
            step.run();
        } else {
            after(script.gaps.get(index), step);
        }
    }

    private Object source(Kind kind, Script script) {
        Runnable cancelled = () -> record("the source is cancelled");
        String overflow = List.of("BUFFER", "DROP", "LATEST", "ERROR", "IGNORE").get(script.overflow);
        return switch (kind) {
            case FLUX ->
                Flux.<String>create(
                                sink -> emit(script, 0, sink::next, sink::complete, sink::isCancelled),
                                OverflowStrategy.valueOf(overflow))
                        .doOnCancel(cancelled);
            case MULTI ->
                Multi.createFrom()
                        .<String>emitter(
                                sink -> emit(script, 0, sink::emit, sink::complete, sink::isCancelled),
                                BackPressureStrategy.valueOf(overflow))
                        .onCancellation()
                        .invoke(cancelled);
            case FLOWABLE ->
                Flowable.<String>create(
                                sink -> emit(script, 0, sink::onNext, sink::onComplete, sink::isCancelled),
                                BackpressureStrategy.valueOf(overflow.replace("IGNORE", "MISSING")))
                        .doOnCancel(cancelled::run);
            case OBSERVABLE ->
                Observable.<String>create(sink -> emit(script, 0, sink::onNext, sink::onComplete, sink::isDisposed))
                        .doOnDispose(cancelled::run);
            case PUBLISHER ->
                (java.util.concurrent.Flow.Publisher<String>) subscriber -> {
                    SubmissionPublisher<String> sink = new SubmissionPublisher<>(Runnable::run, 16);
                    sink.subscribe(subscriber);
                    emit(script, 0, sink::submit, sink::close, () -> !sink.hasSubscribers());
                };
            default -> kotlinFlow(script);
        };
    }

    private Object kotlinFlow(Script script) {
        List<Integer> indexes = IntStream.range(0, script.gaps.size()).boxed().toList();
        var timed = FlowKt.onEach(FlowKt.asFlow(indexes), (index, continuation) -> {
            if (script.blocks) {
                time.advance(ofMillis(script.gaps.get(index)));
                return Unit.INSTANCE;
            }
            CompletableDeferred<Unit> due = CompletableDeferredKt.CompletableDeferred((Job) null);
            after(script.gaps.get(index), () -> due.complete(Unit.INSTANCE));
            return due.await(continuation);
        });
        var elements = FlowKt.<Integer, String>transform(
                timed,
                (collector, index, continuation) ->
                        index == indexes.size() - 1 ? Unit.INSTANCE : collector.emit("e" + index, continuation));
        return FlowKt.onCompletion(elements, (collector, cause, continuation) -> {
            record(cause == null ? "the source ends" : "the source is cancelled");
            return Unit.INSTANCE;
        });
    }
}
