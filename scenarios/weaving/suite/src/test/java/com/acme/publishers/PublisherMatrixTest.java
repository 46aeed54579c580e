package com.acme.publishers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.BulkheadException;
import dev.reknit.CircuitBreakerOpenException;
import dev.reknit.RateLimitException;
import dev.reknit.TimeoutException;
import dev.reknit.scenarios.BeforeLoading;
import dev.reknit.scenarios.OwnWeaver;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Sinks;

/** Each policy in each scenario, for both kinds of publisher. After each, no permit and no timer is left. */
@ReknitTest
@BeforeLoading(BeforeLoading.STAGE)
class PublisherMatrixTest {
    private static final String END = "end";
    private static final Flux<String> TEA = Flux.just("tea");

    private final Offers offers = new Offers();
    private final IllegalStateException busy = new IllegalStateException("busy");
    private final Flux<String> failing = Flux.error(busy);
    private final AtomicInteger attempts = new AtomicInteger();
    private final AtomicInteger cancelled = new AtomicInteger();
    private final Flux<String> silent = Flux.<String>never().doOnCancel(cancelled::incrementAndGet);
    /** What the subscribers have received: values, {@link #END}, and failures as {@link #busy} or by their class. */
    private final List<Object> signals = new ArrayList<>();

    private VirtualTime time;

    @Test
    void innerPublisher_belongsToTheOuterSubscription(VirtualTime time) {
        NestedOffers nested = new NestedOffers();
        for (int i = 0; i < 2; i++) {
            assertThatThrownBy(nested.outer(failing)::blockLast).isSameAs(busy);
        }
        time.advance(Duration.ofSeconds(5));
        Sinks.Many<String> source = Sinks.many().unicast().onBackpressureBuffer();
        nested.outer(source.asFlux()).subscribe(signals::add);
        source.tryEmitNext("tea").orThrow();
        time.advance(Duration.ofMinutes(1));
        assertThatThrownBy(nested.inner(TEA)::blockLast).isInstanceOf(BulkheadException.class);
        source.tryEmitComplete().orThrow();
        assertThat(signals).containsExactly("tea");
        assertThat(nested.outer(TEA).blockLast()).isEqualTo("tea");
    }

    enum Kind {
        MONO,
        FLUX
    }

    static Stream<Arguments> cells() {
        return Stream.of(Guarded.values())
                .flatMap(by -> Stream.of(Kind.values()).map(kind -> Arguments.of(by, kind)));
    }

    @BeforeEach
    void takeTime(VirtualTime virtual) {
        time = virtual;
    }

    /** Gives one answer to each attempt, and the last to all further ones. */
    @SafeVarargs
    private Supplier<Flux<String>> server(Flux<String>... answers) {
        return () -> answers[Math.min(attempts.getAndIncrement(), answers.length - 1)];
    }

    private Flux<String> call(Guarded by, Kind kind, Supplier<Flux<String>> server) {
        return kind == Kind.MONO
                ? by.mono.apply(offers, () -> server.get().singleOrEmpty()).flux()
                : by.flux.apply(offers, server);
    }

    private Disposable listen(Flux<String> to) {
        Disposable subscription = to.subscribe(
                signals::add,
                failure -> signals.add(failure == busy ? busy : failure.getClass()),
                () -> signals.add(END));
        pass(0);
        return subscription;
    }

    private void pass(long millis) {
        time.advance(Duration.ofMillis(millis));
    }

    @ParameterizedTest
    @MethodSource("cells")
    void eachSubscription_isACall_andNothingHappensBefore(Guarded by, Kind kind) {
        Flux<String> call = call(by, kind, server(TEA));
        assertThat(attempts).hasValue(0);

        listen(call);
        listen(call);

        assertThat(signals).containsExactly("tea", END, "tea", END);
        assertThat(attempts).hasValue(2);
    }

    @ParameterizedTest
    @MethodSource("cells")
    void empty_isASuccess(Guarded by, Kind kind) {
        listen(call(by, kind, server(Flux.empty())));

        assertThat(signals).containsExactly(END);
        assertThat(attempts).hasValue(1);
    }

    @ParameterizedTest
    @MethodSource("cells")
    void delayedValue_isDelivered(Guarded by, Kind kind) {
        Sinks.One<String> answer = Sinks.one();
        listen(call(by, kind, server(answer.asMono().flux())));
        pass(50);
        assertThat(signals).isEmpty();

        answer.tryEmitValue("tea");
        pass(0);

        assertThat(signals).containsExactly("tea", END);
    }

    @ParameterizedTest
    @MethodSource("cells")
    void publisherFails_policyHandlesTheFailure(Guarded by, Kind kind) {
        listen(call(by, kind, server(failing)));

        assertFailed(by);
    }

    @ParameterizedTest
    @MethodSource("cells")
    void methodThrows_policyHandlesTheFailure(Guarded by, Kind kind) {
        listen(call(by, kind, () -> {
            attempts.incrementAndGet();
            throw busy;
        }));

        assertFailed(by);
    }

    private void assertFailed(Guarded by) {
        pass(200);
        assertThat(signals).isEqualTo(by.answers() ? List.of("cached", END) : List.of(busy));
        assertThat(attempts).hasValue(by.attempts());
    }

    @ParameterizedTest
    @MethodSource("cells")
    void cancel_reachesTheAttempt_andTheNextCallIsAdmitted(Guarded by, Kind kind) {
        Flux<String> call = call(by, kind, server(silent, TEA));
        listen(call).dispose();
        assertThat(cancelled).hasValue(1);
        pass(1_000);
        assertThat(attempts).hasValue(1);

        listen(call);

        assertThat(signals).containsExactly("tea", END);
    }

    @ParameterizedTest
    @MethodSource("cells")
    void contextOfTheSubscriber_reachesTheLastAttempt(Guarded by, Kind kind) {
        Flux<String> greets = Flux.deferContextual(context -> Flux.just(context.<String>get("customer")));
        listen(call(by, kind, by.attempts() > 1 ? server(failing, greets) : server(greets))
                .contextWrite(context -> context.put("customer", "Ada")));
        pass(100);

        assertThat(signals).containsExactly("Ada", END);
    }

    @ParameterizedTest
    @EnumSource
    void streamFailsAfterItsFirstElement_subscriberGetsTheFailure(Guarded by) {
        listen(call(by, Kind.FLUX, server(Flux.just("tea", "milk").concatWith(failing))));

        assertThat(signals).containsExactly("tea", "milk", busy);
        assertThat(attempts).hasValue(1);
    }

    @ParameterizedTest
    @EnumSource
    void streamPausesAfterItsFirstElement_continuesUntilCancelled(Guarded by) {
        Disposable stream = listen(call(by, Kind.FLUX, server(TEA.concatWith(silent))));
        pass(2_000);
        assertThat(cancelled).hasValue(0);
        stream.dispose();

        assertThat(signals).containsExactly("tea");
        assertThat(cancelled).hasValue(1);
    }

    @ParameterizedTest
    @EnumSource
    void stream_isAskedForNoMoreThanTheSubscriberWants(Guarded by) {
        AtomicLong asked = new AtomicLong();
        listen(call(by, Kind.FLUX, server(Flux.range(1, 99).map(String::valueOf).doOnRequest(asked::addAndGet)))
                .take(3));

        assertThat(signals).containsExactly("1", "2", "3", END);
        assertThat(asked).hasValue(3);
    }

    @ParameterizedTest
    @EnumSource
    void retry_cancelledWhileWaiting_makesNoFurtherAttempt(Kind kind) {
        listen(call(Guarded.RETRY, kind, server(failing))).dispose();
        pass(1_000);

        assertThat(attempts).hasValue(1);
    }

    @ParameterizedTest
    @EnumSource
    void retry_testsTheFirstElement(Kind kind) {
        listen(call(Guarded.POLL, kind, server(Flux.just("pending"), TEA)));
        pass(100);

        assertThat(signals).containsExactly("tea", END);
    }

    @ParameterizedTest
    @EnumSource
    void timeout_cancelsTheAttempt(Kind kind) {
        listen(call(Guarded.TIMEOUT, kind, server(silent)));
        pass(499);
        assertThat(signals).isEmpty();
        pass(1);

        assertThat(signals).containsExactly(TimeoutException.class);
        assertThat(cancelled).hasValue(1);
    }

    @ParameterizedTest
    @EnumSource
    void breaker_opensAndCloses(Kind kind) {
        Flux<String> call = call(Guarded.BREAKER, kind, server(failing, failing, TEA));
        listen(call);
        listen(call);
        listen(call);
        pass(5_001);
        listen(call);

        assertThat(signals).containsExactly(busy, busy, CircuitBreakerOpenException.class, "tea", END);
    }

    @ParameterizedTest
    @EnumSource
    void bulkhead_letsOneWait_andRejectsTheNext(Kind kind) {
        Flux<String> call = call(Guarded.BULKHEAD, kind, server(silent, TEA));
        Disposable first = listen(call);
        listen(call);
        listen(call);
        first.dispose();
        pass(1);

        assertThat(signals).containsExactly(BulkheadException.class, "tea", END);
    }

    @ParameterizedTest
    @EnumSource
    void lock_keepsTheNextWaiting(Kind kind) {
        Flux<String> call = call(Guarded.LOCK, kind, server(silent, TEA));
        Disposable first = listen(call);
        listen(call);
        assertThat(attempts).hasValue(1);
        first.dispose();
        pass(1_000);

        assertThat(signals).containsExactly("tea", END);
    }

    @ParameterizedTest
    @EnumSource
    void hedge_takesTheFaster_andCancelsTheOther(Kind kind) {
        listen(call(Guarded.HEDGE, kind, server(silent, TEA)));
        pass(100);

        assertThat(signals).containsExactly("tea", END);
        assertThat(cancelled).hasValue(1);
    }

    @ParameterizedTest
    @EnumSource
    void rateLimit_countsSubscriptions(Kind kind) {
        listen(call(Guarded.RATE, kind, server(TEA)).repeat(2));

        assertThat(signals).containsExactly("tea", "tea", RateLimitException.class);
    }

    @ParameterizedTest
    @EnumSource(names = {"BULKHEAD", "LOCK", "ALL"})
    void stream_keepsPermitAndLockUntilItEnds(Guarded by) {
        Sinks.Empty<String> end = Sinks.empty();
        Flux<String> call = call(by, Kind.FLUX, server(TEA.concatWith(end.asMono()), TEA));
        listen(call);
        listen(call);
        pass(100);
        assertThat(attempts).hasValue(1);

        end.tryEmitEmpty();
        pass(100);

        assertThat(signals).containsExactlyInAnyOrder("tea", END, "tea", END);
    }

    @Test
    void streamIsRejected_isCancelledBeforeTheNextAttempt() {
        listen(call(
                Guarded.POLL,
                Kind.FLUX,
                server(Flux.just("pending", "more").doOnCancel(cancelled::incrementAndGet), TEA)));
        assertThat(cancelled).hasValue(1);
        pass(100);

        assertThat(signals).containsExactly("tea", END);
    }

    @ParameterizedTest
    @EnumSource
    void timeout_publisherBlocksItsSubscriber_lateValueIsDropped(Kind kind) {
        listen(call(Guarded.TIMEOUT, kind, server(TEA.doOnSubscribe(any -> pass(501)))));

        assertThat(signals).containsExactly(TimeoutException.class);
    }

    @Test
    void lastKnownGood_answersForAMono() {
        Supplier<Flux<String>> server = server(TEA, failing);
        listen(offers.lastGood(() -> server.get().single()).repeat(1));

        assertThat(signals).containsExactly("tea", "tea", END);
    }

    static Stream<Places.Client> places() {
        return Stream.of(
                new Places.OnClass(), new Places.BySuper(), new Places.PrivateStatic(), new Places.OfDefaults());
    }

    @ParameterizedTest
    @MethodSource("places")
    void serverHangs_eachAttemptTimesOut_thenTheFallbackAnswers(Places.Client client) {
        listen(client.callMono(silent::single).concatWith(client.callFlux(() -> silent)));
        pass(2 * (3 * 500 + 2 * 100));

        assertThat(signals).containsExactly("cached", "cached", END);
        assertThat(cancelled).hasValue(6);
    }

    @Test
    @OwnWeaver("policies on abstract methods")
    void policiesOfAnInterface_guardItsClasses() {
        serverHangs_eachAttemptTimesOut_thenTheFallbackAnswers(new Places.OfContract());
    }
}
