package com.acme.async;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.Deadline;
import dev.reknit.runtime.Reknit;
import dev.reknit.testkit.Chaos;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import io.reactivex.rxjava3.core.BackpressureStrategy;
import io.reactivex.rxjava3.core.Flowable;
import io.reactivex.rxjava3.core.Observable;
import io.smallrye.mutiny.Multi;
import io.smallrye.mutiny.subscription.BackPressureStrategy;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.FluxSink.OverflowStrategy;

/** Sources that emit while they are being subscribed to. */
@ReknitTest(manual = true)
class EarlyElementsTest {
    /** Returns a client whose methods return a source as it is, without a conversion. */
    static Client returning(Object source) {
        return (Client) Proxy.newProxyInstance(
                Client.class.getClassLoader(),
                new Class<?>[] {Client.class},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "hashCode" -> System.identityHashCode(proxy);
                    case "equals" -> proxy == arguments[0];
                    case "toString" -> "client";
                    default -> source;
                });
    }

    /** Returns such a client with policies. */
    static Client returning(Kind kind, Object source, String... policies) {
        return ResultTypesTest.guarded(kind, returning(source), returning(source), policies);
    }

    private static Caller call(Kind kind, Object source) {
        return Caller.of(kind, returning(kind, source, "Retry"));
    }

    private static void assertAllArrive(Kind kind, Object source) {
        Caller caller = call(kind, source);

        assertThat(caller.failure).isNull();
        assertThat(caller.values).containsExactly("a", "b", "c");
        assertThat(caller.completed).isTrue();
    }

    private static Flowable<String> flowable(BackpressureStrategy strategy) {
        return Flowable.create(
                emitter -> {
                    List.of("a", "b", "c").forEach(emitter::onNext);
                    emitter.onComplete();
                },
                strategy);
    }

    private static Multi<String> multi(BackPressureStrategy strategy) {
        return Multi.createFrom()
                .emitter(emitter -> emitter.emit("a").emit("b").emit("c").complete(), strategy);
    }

    private static Flux<String> flux(OverflowStrategy strategy) {
        return Flux.create(sink -> sink.next("a").next("b").next("c").complete(), strategy);
    }

    @Test
    void observableFails_itsElementsArriveFirst() {
        IOException failure = new IOException();
        Observable<String> source = Observable.just("a", "b", "c").concatWith(Observable.error(failure));

        returning(Kind.OBSERVABLE, source, "Retry")
                .observable()
                .test()
                .assertValues("a", "b", "c")
                .assertError(failure);
    }

    @Test
    void sourceIgnoresDemand_allElementsArrive() {
        assertAllArrive(Kind.FLOWABLE, flowable(BackpressureStrategy.MISSING));
        assertAllArrive(Kind.MULTI, multi(BackPressureStrategy.IGNORE));
        assertAllArrive(Kind.FLUX, flux(OverflowStrategy.IGNORE));
    }

    @ParameterizedTest
    @ValueSource(strings = {"DROP", "LATEST", "ERROR"})
    void sourceCannotPause_allElementsArrive(String strategy) {
        assertAllArrive(Kind.FLOWABLE, flowable(BackpressureStrategy.valueOf(strategy)));
        assertAllArrive(Kind.MULTI, multi(BackPressureStrategy.valueOf(strategy)));
        assertAllArrive(Kind.FLUX, flux(OverflowStrategy.valueOf(strategy)));
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 300_000})
    void endlessLoop_stopsWhenTheCallerHasEnough(int count) {
        AtomicInteger read = new AtomicInteger();
        Observable<String> rows = Observable.create(emitter -> {
            while (!emitter.isDisposed()) {
                emitter.onNext("row " + read.incrementAndGet());
            }
        });

        for (Object source : List.of(rows, rows.toFlowable(BackpressureStrategy.BUFFER))) {
            Kind kind = source == rows ? Kind.OBSERVABLE : Kind.FLOWABLE;
            read.set(0);
            Flux<String> guarded = kind.call(returning(kind, source, "Retry", "Timeout"));

            assertThat(guarded.takeUntil(("row " + count)::equals).count().block())
                    .isEqualTo(count);
            assertThat(read).hasValue(count);
        }
    }

    @Test
    void firstElementIsRejected_itsLoopStopsBeforeTheRetry() {
        List<String> steps = new ArrayList<>();
        Observable<String> rows = Observable.create(emitter -> {
            String row = steps.isEmpty() ? "stale" : "fresh";
            steps.add("open");
            while (!emitter.isDisposed()) {
                emitter.onNext(row);
            }
            steps.add("close");
        });

        new Prices().freshRows(() -> rows).take(2).test().assertResult("fresh", "fresh");

        assertThat(steps).containsExactly("open", "close", "open", "close");
    }

    @ParameterizedTest
    @EnumSource
    void thousandsOfSynchronousRetries_doNotDeepenTheStack(Kind kind) {
        AtomicInteger attempts = new AtomicInteger();
        List<Integer> depths = new ArrayList<>();
        Client flaky = Remote.client(kind, () -> {
            if (attempts.incrementAndGet() % 1_000 == 0) {
                depths.add(Thread.currentThread().getStackTrace().length);
            }
            return attempts.get() < 3_000 ? Flux.error(new IOException()) : Flux.just("tea");
        });
        Client client = ResultTypesTest.guarded(kind, flaky, flaky, "Retry");
        Reknit.configuration().set("com.acme.async.GuardedClient/Retry/maxRetries", "5000");
        Reknit.configuration().set("com.acme.async.GuardedClient/Retry/delay", "0");

        Caller.of(kind, client).assertAnswered("tea");

        assertThat(depths).hasSize(3).containsOnly(depths.get(0));
    }

    @Test
    void sourceOfANestedCall_seesTheDeadlineOnlyUntilItsFirstElement(VirtualTime time) {
        List<Boolean> limited = new ArrayList<>();
        Flux<String> rows = Flux.create(sink -> {
            limited.add(Deadline.remaining().isPresent());
            sink.next("a");
            time.advance(Duration.ofSeconds(5));
            limited.add(Deadline.remaining().isPresent());
            sink.next("b").next("c").complete();
        });
        Flux<String> inner = returning(Kind.FLUX, rows, "Timeout").flux();

        assertAllArrive(Kind.FLUX, returning(Kind.FLUX, inner, "Timeout").flux());

        assertThat(limited).containsExactly(true, false);
    }

    @Test
    void injectedDelay_precedesTheSubscription(Chaos chaos, VirtualTime time) {
        chaos.in(GuardedClient.class).delay(Duration.ofMillis(500));
        Caller caller = call(Kind.FLUX, flux(OverflowStrategy.DROP));
        caller.assertPending();

        time.advance(Duration.ofMillis(500));

        assertThat(caller.values).containsExactly("a", "b", "c");
    }

    @ParameterizedTest
    @EnumSource(names = {"FLUX", "MULTI", "FLOWABLE", "PUBLISHER"})
    void endlessSynchronousSource_isNotReadAhead(Kind kind) {
        AtomicInteger produced = new AtomicInteger();
        Flux<String> endless = Flux.generate(sink -> sink.next("e" + produced.incrementAndGet()));

        Flux<String> result = kind.call(returning(kind, kind.of(endless), "Retry"));

        assertThat(result.takeUntil("e3"::equals).collectList().block()).containsExactly("e1", "e2", "e3");
        assertThat(produced).hasValue(3);
    }

    @Test
    void flux_getsTheDemandOfItsSubscriber() {
        List<Long> requests = new ArrayList<>();

        assertAllArrive(Kind.FLUX, Flux.just("a", "b", "c").doOnRequest(requests::add));

        assertThat(requests).containsExactly(Long.MAX_VALUE);
    }
}
