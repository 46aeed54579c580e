package com.acme.async;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.testkit.ReknitTest;
import io.reactivex.rxjava3.core.BackpressureStrategy;
import io.reactivex.rxjava3.core.Flowable;
import io.reactivex.rxjava3.core.Observable;
import io.smallrye.mutiny.Multi;
import io.smallrye.mutiny.subscription.BackPressureStrategy;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.FluxSink.OverflowStrategy;

/** Sources that emit further elements before the policies have accepted the first. */
@ReknitTest(manual = true)
class EarlyElementsTest {
    /** Returns a guarded client whose methods return a source as it is, without a conversion. */
    static Client returning(Kind kind, Object source, String policy) {
        Client remote = (Client) Proxy.newProxyInstance(
                Client.class.getClassLoader(), new Class<?>[] {Client.class}, (proxy, method, arguments) -> source);
        return ResultTypesTest.guarded(kind, remote, remote, policy);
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

    @Test
    void sourceDropsButEndsWithABuffer_allElementsArrive() {
        assertAllArrive(Kind.FLOWABLE, flowable(BackpressureStrategy.DROP).onBackpressureBuffer(true));
        assertAllArrive(
                Kind.MULTI, multi(BackPressureStrategy.DROP).onOverflow().bufferUnconditionally());
        assertAllArrive(Kind.FLUX, flux(OverflowStrategy.DROP).onBackpressureBuffer());
    }

    @Test
    void endlessSourceIgnoresDemand_isCancelledAndFailsWithTheRemedy() {
        Flowable<String> endless = Flowable.create(
                emitter -> {
                    while (!emitter.isCancelled()) {
                        emitter.onNext("a");
                    }
                    emitter.onComplete();
                },
                BackpressureStrategy.MISSING);

        Caller caller = call(Kind.FLOWABLE, endless);

        assertThat(caller.values).hasSize(1 + 1024);
        assertThat(caller.failure)
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("onBackpressureBuffer");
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
    void flux_isAskedForOneElementAndThenForTheRest() {
        List<Long> requests = new ArrayList<>();

        assertAllArrive(Kind.FLUX, Flux.just("a", "b", "c").doOnRequest(requests::add));

        assertThat(requests).containsExactly(1L, Long.MAX_VALUE);
    }
}
