package com.acme.async;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofMillis;
import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.BulkheadException;
import dev.reknit.CircuitBreakerOpenException;
import dev.reknit.RateLimitException;
import dev.reknit.TimeoutException;
import dev.reknit.runtime.Reknit;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import reactor.core.publisher.Flux;

/** Each policy with each result type. After each case, the extension checks that no permit or timer is left. */
@ReknitTest(manual = true)
@Tag("each-weaving")
class ResultTypesTest {
    private static final String CANCELLABLE = "com.acme.async.Kind#cancellable";
    private static final String STREAMS = "com.acme.async.Kind#streams";

    private final Remote remote = new Remote();
    private final Remote spare = new Remote();
    private VirtualTime time;

    @BeforeEach
    void keep(VirtualTime virtual) {
        time = virtual;
    }

    static Client guarded(Kind kind, Client remote, Client spare, String... policies) {
        Reknit.configuration().set("com.acme.async.GuardedClient/enabled", "false");
        for (String each : policies) {
            Reknit.configuration().set("com.acme.async.GuardedClient/" + each + "/enabled", "true");
        }
        return new GuardedClient(remote, () -> kind.result(spare));
    }

    private Client guarded(Kind kind, String... policies) {
        return guarded(kind, remote.client(kind), spare.client(kind), policies);
    }

    // ---- the contract of the type

    @ParameterizedTest
    @EnumSource
    void methodReturns_onlyAnEagerTypeHasBegun(Kind kind) {
        AtomicInteger bodies = new AtomicInteger();
        Client counted = Remote.client(kind, () -> Flux.just("call " + bodies.incrementAndGet()));

        Flux<String> result = kind.call(guarded(kind, counted, counted, "Retry"));
        assertThat(bodies).hasValue(kind.isEager() ? 1 : 0);

        assertThat(result.collectList().block()).isEqualTo(kind.values("call 1"));
        assertThat(result.collectList().block()).isEqualTo(kind.values(kind.isEager() ? "call 1" : "call 2"));
        assertThat(bodies).hasValue(kind.isEager() ? 1 : 2);
    }

    @ParameterizedTest
    @EnumSource
    void bodyThrows_theResultFails(Kind kind) {
        Client broken = Remote.client(kind, () -> {
            throw new IllegalStateException("no address");
        });

        Caller caller = Caller.of(kind, guarded(kind, broken, broken, "Bulkhead"));

        assertThat(caller.failure).isInstanceOf(IllegalStateException.class).hasMessage("no address");
    }

    // ---- policies

    @ParameterizedTest
    @EnumSource
    void retry_repeatsTheWorkAfterItsDelay(Kind kind) {
        Caller caller = Caller.of(kind, guarded(kind, "Retry"));
        remote.request(0).fail("busy");
        time.advance(ofMillis(99));
        assertThat(remote.requests).hasSize(1);

        time.advance(ofMillis(1));
        remote.request(1).answer("tea");

        caller.assertAnswered("tea");
    }

    @ParameterizedTest
    @EnumSource
    void retriesExhausted_theCallerGetsTheLastFailure(Kind kind) {
        Caller caller = Caller.of(kind, guarded(kind, "Retry"));
        for (int i = 0; i < 3; i++) {
            remote.request(i).fail("busy " + i);
            time.advance(ofMillis(100));
        }

        assertThat(caller.failure).isInstanceOf(IOException.class).hasMessage("busy 2");
        assertThat(remote.requests).hasSize(3);
    }

    @ParameterizedTest
    @EnumSource
    void timeout_cancelsTheAttemptAndFreesItsPermit(Kind kind) {
        Caller caller = Caller.of(kind, guarded(kind, "Timeout", "Bulkhead"));

        time.advance(ofMillis(1_000));

        assertThat(caller.failure).isInstanceOf(TimeoutException.class);
        assertThat(remote.request(0).cancelled).isEqualTo(kind.isCancellable());
    }

    @ParameterizedTest
    @EnumSource
    void circuitBreaker_opensAndCloses(Kind kind) {
        Client client = guarded(kind, "CircuitBreaker");
        for (int i = 0; i < 2; i++) {
            Caller.of(kind, client);
            remote.request(i).fail("down");
        }
        assertThat(Caller.of(kind, client).failure).isInstanceOf(CircuitBreakerOpenException.class);

        time.advance(ofMillis(5_001));
        Caller trial = Caller.of(kind, client);
        remote.request(2).answer("tea");

        trial.assertAnswered("tea");
    }

    @ParameterizedTest
    @EnumSource
    void bulkhead_queuesOneCallAndRejectsTheNext(Kind kind) {
        Client client = guarded(kind, "Bulkhead");
        Caller first = Caller.of(kind, client);
        Caller queued = Caller.of(kind, client);
        assertThat(Caller.of(kind, client).failure).isInstanceOf(BulkheadException.class);
        assertThat(remote.requests).hasSize(1);

        remote.request(0).answer("tea");
        time.advance(ZERO);
        remote.request(1).answer("rice");

        first.assertAnswered("tea");
        queued.assertAnswered("rice");
    }

    @ParameterizedTest
    @EnumSource
    void rateLimit_rejectsTheThirdCall(Kind kind) {
        Client client = guarded(kind, "RateLimit");
        for (int i = 0; i < 2; i++) {
            Caller.of(kind, client);
            remote.request(i).answer("tea");
        }

        assertThat(Caller.of(kind, client).failure).isInstanceOf(RateLimitException.class);
        assertThat(remote.requests).hasSize(2);
    }

    @ParameterizedTest
    @EnumSource
    void hedge_takesTheFasterAttempt(Kind kind) {
        Caller caller = Caller.of(kind, guarded(kind, "Hedge"));
        time.advance(ofMillis(50));

        remote.request(1).answer("tea");

        caller.assertAnswered("tea");
        assertThat(remote.request(0).cancelled).isEqualTo(kind.isCancellable());
    }

    @ParameterizedTest
    @EnumSource
    void lock_isHeldUntilTheWorkEnds(Kind kind) {
        Client client = guarded(kind, "Locked");
        Caller.of(kind, client);
        Caller waiting = Caller.of(kind, client);
        time.advance(ofMillis(100));
        assertThat(remote.requests).hasSize(1);

        remote.request(0).answer("tea");
        time.advance(ofMillis(100));
        remote.request(1).answer("rice");

        waiting.assertAnswered("rice");
    }

    @ParameterizedTest
    @EnumSource
    void fallback_answersWithItsOwnWork(Kind kind) {
        Caller caller = Caller.of(kind, guarded(kind, "Fallback"));
        remote.request(0).fail("down");
        caller.assertPending();

        spare.request(0).answer("list price");

        caller.assertAnswered("list price");
    }

    @ParameterizedTest
    @EnumSource
    void resilient_survivesAFailureAndAHang(Kind kind) {
        Caller caller = Caller.of(kind, new ResilientClient(remote.client(kind)));
        remote.request(0).fail("reset");
        while (remote.requests.size() < 3) {
            assertThat(time.advanceToNext()).isTrue();
        }

        remote.request(2).answer("tea");

        caller.assertAnswered("tea");
    }

    @ParameterizedTest
    @EnumSource
    void poolWithADeadMember_failsOver(Kind kind) {
        Caller caller = Caller.of(kind, new Pools(remote.client(kind), spare.client(kind)).failover);

        remote.request(0).fail("no route");
        spare.request(0).answer("tea");

        caller.assertAnswered("tea");
    }

    @ParameterizedTest
    @EnumSource
    void poolWithAHungMember_failsOver(Kind kind) {
        Caller caller = Caller.of(kind, new Pools(remote.client(kind), spare.client(kind)).timed);

        time.advance(ofMillis(1_000));
        spare.request(0).answer("tea");

        caller.assertAnswered("tea");
        assertThat(remote.request(0).cancelled).isEqualTo(kind.isCancellable());
    }

    // ---- cancellation

    @ParameterizedTest
    @MethodSource(CANCELLABLE)
    void cancelledDuringAnAttempt_cancelsItAndFreesThePermit(Kind kind) {
        Client client = guarded(kind, "Fallback", "Retry", "CircuitBreaker", "Timeout", "Bulkhead", "Locked");

        Caller.of(kind, client).cancel();
        time.advance(ZERO);

        assertThat(remote.request(0).cancelled).isTrue();
        assertThat(spare.requests).isEmpty();
        Caller next = Caller.of(kind, client);
        remote.request(1).answer("tea");
        next.assertAnswered("tea");
    }

    @ParameterizedTest
    @MethodSource(CANCELLABLE)
    void cancelledDuringADelay_makesNoFurtherAttempt(Kind kind) {
        Caller caller = Caller.of(kind, guarded(kind, "Retry", "Bulkhead"));
        remote.request(0).fail("busy");
        assertThat(time.pending()).hasSize(1);

        caller.cancel();

        assertThat(time.pending()).isEmpty();
        assertThat(remote.requests).hasSize(1);
    }

    @ParameterizedTest
    @MethodSource(CANCELLABLE)
    void cancelledInTheQueue_neverStarts(Kind kind) {
        Client client = guarded(kind, "Bulkhead");
        Caller.of(kind, client);

        Caller.of(kind, client).cancel();
        remote.request(0).answer("tea");
        time.advance(ZERO);

        assertThat(remote.requests).hasSize(1);
    }

    @ParameterizedTest
    @MethodSource(CANCELLABLE)
    void cancelledDuringAHedge_cancelsBothAttempts(Kind kind) {
        Caller caller = Caller.of(kind, guarded(kind, "Hedge"));
        time.advance(ofMillis(50));

        caller.cancel();

        assertThat(remote.requests).hasSize(2).allMatch(each -> each.cancelled);
    }

    @ParameterizedTest
    @MethodSource(CANCELLABLE)
    void cancelledDuringTheFallback_cancelsItsWork(Kind kind) {
        Caller caller = Caller.of(kind, guarded(kind, "Fallback"));
        remote.request(0).fail("down");

        caller.cancel();

        assertThat(spare.request(0).cancelled).isTrue();
    }

    @ParameterizedTest
    @MethodSource(CANCELLABLE)
    void cancelledInAPool_doesNotFailOver(Kind kind) {
        Caller.of(kind, new Pools(remote.client(kind), spare.client(kind)).timed)
                .cancel();

        assertThat(remote.request(0).cancelled).isTrue();
        assertThat(spare.requests).isEmpty();
    }

    // ---- streams

    @ParameterizedTest
    @MethodSource(STREAMS)
    void streamFailsAfterAnElement_isNotRepeated(Kind kind) {
        Caller caller = Caller.of(kind, guarded(kind, "Retry", "Timeout"));
        remote.request(0).emit("tea");
        time.advance(ofMillis(5_000));
        remote.request(0).emit("rice");

        remote.request(0).fail("reset");

        assertThat(caller.values).containsExactly("tea", "rice");
        assertThat(caller.failure).hasMessage("reset");
        assertThat(remote.requests).hasSize(1);
    }

    @ParameterizedTest
    @MethodSource(STREAMS)
    void stream_holdsItsPermitUntilItIsCancelled(Kind kind) {
        Client client = guarded(kind, "Bulkhead");
        Caller streaming = Caller.of(kind, client);
        remote.request(0).emit("tea");
        Caller queued = Caller.of(kind, client);
        time.advance(ZERO);
        assertThat(remote.requests).hasSize(1);

        streaming.cancel();
        time.advance(ZERO);
        remote.request(1).answer("rice");

        assertThat(remote.request(0).cancelled).isTrue();
        queued.assertAnswered("rice");
    }

    @ParameterizedTest
    @MethodSource(STREAMS)
    void emptyStream_completes(Kind kind) {
        Client empty = Remote.client(kind, Flux::empty);

        Caller caller = Caller.of(kind, guarded(kind, empty, empty, "Retry", "Bulkhead"));

        assertThat(caller.completed).isTrue();
        assertThat(caller.values).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"FLUX", "MULTI", "FLOWABLE", "PUBLISHER", "KOTLIN_FLOW"})
    void endlessStream_producesOnlyWhatIsRequested(Kind kind) {
        AtomicInteger produced = new AtomicInteger();
        Client endless = Remote.client(kind, () -> Flux.generate(sink -> sink.next("" + produced.incrementAndGet())));

        Caller caller = Caller.of(kind, guarded(kind, endless, endless, "Retry", "Bulkhead"), 1);
        assertThat(produced).hasValue(1);
        caller.request(2);
        caller.cancel();

        assertThat(produced).hasValue(3);
        assertThat(caller.values).containsExactly("1", "2", "3");
    }
}
