package dev.reknit.reactor;

import static dev.reknit.runtime.Guard.policy;
import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Bulkhead;
import dev.reknit.CircuitBreaker;
import dev.reknit.Retry;
import dev.reknit.runtime.Guard;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.reactivestreams.Subscription;
import reactor.core.publisher.BaseSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Demand and guards. The matrix of policies is in {@code scenarios/weaving/suite}, for each way of weaving. */
@ReknitTest
class PublishersTest {
    private final Guard retried = Guard.of("retried", policy(Retry.class).with(Retry::jitter, 0));
    private final List<Object> signals = new ArrayList<>();

    @Test
    void guard_resubscribesForEachAttempt() {
        Iterator<String> answers = List.of("busy", "1", "busy", "2").iterator();
        Mono<Integer> server = Mono.fromSupplier(answers::next).map(Integer::valueOf);

        assertThat(Publishers.guard(retried, server).block()).isOne();
        assertThat(Publishers.guard(retried, server.concatWith(Mono.just(3))).toIterable())
                .containsExactly(2, 3);
    }

    @Test
    void flux_unboundedDemand_staysUnbounded() {
        Publishers.guard(retried, Flux.range(1, 3).doOnRequest(signals::add)).blockLast();

        assertThat(signals).containsExactly(Long.MAX_VALUE);
    }

    @Test
    void flux_givesNoMoreThanWasAskedFor() {
        List<Long> asked = new ArrayList<>();
        var slow = new BaseSubscriber<String>() {
            @Override
            protected void hookOnSubscribe(Subscription subscription) {
                request(1);
            }

            @Override
            protected void hookOnNext(String value) {
                signals.add(value);
            }
        };
        Publishers.guard(retried, Flux.range(1, 9).map(String::valueOf).doOnRequest(asked::add))
                .subscribe(slow);
        assertThat(signals).containsExactly("1");

        slow.request(3);
        assertThat(signals).containsExactly("1", "2", "3", "4");
        assertThat(asked).containsExactly(1L, 3L);

        slow.requestUnbounded();
        assertThat(signals).hasSize(9);
    }

    @Test
    void flux_holdsItsPermitUntilItEnds() {
        Guard single = Guard.of(
                "single", policy(Bulkhead.class).with(Bulkhead::value, 1).with(Bulkhead::waitingTaskQueue, 0));
        var open =
                Publishers.guard(single, Flux.just(1).concatWith(Flux.never())).subscribe();

        assertThat(Publishers.guard(single, Mono.just(2)).toFuture()).isCompletedExceptionally();
        open.dispose();
        assertThat(Publishers.guard(single, Mono.just(2)).block()).isEqualTo(2);
    }

    @Test
    void constantMono_isJudgedLikeAnyOther() {
        Guard picky = Guard.of("picky", policy(CircuitBreaker.class).with(CircuitBreaker::requestVolumeThreshold, 2));
        Error broken = new AssertionError("broken");

        assertThat(Publishers.guard(picky, Mono.empty()).blockOptional()).isEmpty();
        Publishers.guard(retried, Mono.error(broken)).subscribe(signals::add, signals::add);
        Publishers.guard(picky, Mono.error(new IllegalStateException()))
                .onErrorComplete()
                .block();

        assertThat(signals).containsExactly(broken);
        assertThat(Publishers.guard(picky, Mono.just(1)).toFuture()).isCompletedExceptionally();
    }

    @Test
    void guardWithoutPolicies_passesTheSignalsOn() {
        Guard none = Guard.of("none");

        assertThat(Publishers.guard(none, Mono.just(1)).block()).isOne();
        assertThat(Publishers.guard(none, Flux.range(1, 3)).toIterable()).containsExactly(1, 2, 3);
    }

    @Test
    void zippedCalls_succeedAgainAfterAnOutage(VirtualTime time) {
        Guard breaker = Guard.of("prices", policy(CircuitBreaker.class));
        for (int i = 0; i < 20; i++) {
            Publishers.guard(breaker, Mono.error(new IllegalStateException()))
                    .onErrorComplete()
                    .block();
        }
        Mono<String> price =
                Publishers.guard(breaker, Mono.create(reply -> time.schedule(1, () -> reply.success("tea"))));
        for (int second = 0; second < 20; second++) {
            var request = Mono.zip(price, price).toFuture();
            time.advance(Duration.ofSeconds(1));
            assertThat(request.isCompletedExceptionally())
                    .as("second %d", second)
                    .isEqualTo(second <= 11);
        }
    }
}
