package dev.reknit.reactor;

import static dev.reknit.runtime.Guard.policy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Bulkhead;
import dev.reknit.RateLimit;
import dev.reknit.RateLimitException;
import dev.reknit.Retry;
import dev.reknit.Timeout;
import dev.reknit.TimeoutException;
import dev.reknit.runtime.Guard;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.reactivestreams.Subscription;
import reactor.core.CoreSubscriber;
import reactor.core.publisher.BaseSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Sinks;

/** The policies that follow a stream beyond its first element. */
@ReknitTest(manual = true)
class WatchedStreamsTest {

    private final Sinks.Many<Integer> source = Sinks.many().unicast().onBackpressureBuffer();
    private final List<Object> signals = new ArrayList<>();

    private final BaseSubscriber<Integer> subscriber = new BaseSubscriber<>() {
        @Override
        protected void hookOnSubscribe(Subscription subscription) {}

        @Override
        protected void hookOnNext(Integer value) {
            signals.add(value);
        }

        @Override
        protected void hookOnError(Throwable failure) {
            signals.add(failure.getClass());
        }
    };

    private void subscribe(long firstMillis, Flux<Integer> stream) {
        Guard guard = Guard.of(
                "gaps",
                policy(Retry.class).with(Retry::jitter, 0),
                policy(Timeout.class).with(Timeout::value, firstMillis).with(Timeout::betweenElements, 100));
        Publishers.guard(guard, stream.doOnCancel(() -> signals.add("cancelled")))
                .subscribe(subscriber);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 1_000})
    void stall_failsALongStream_withoutASecondBeginning(long firstMillis, VirtualTime time) {
        subscribe(firstMillis, source.asFlux());
        subscriber.requestUnbounded();
        time.advance(Duration.ofMillis(900));
        for (int i = 0; i < 50; i++) {
            source.tryEmitNext(i).orThrow();
            time.advance(Duration.ofMillis(99));
        }
        assertThat(signals).hasSize(50);

        time.advance(Duration.ofMillis(1));

        assertThat(signals).hasSize(52).endsWith(49, "cancelled", TimeoutException.class);
    }

    @Test
    void stallBeforeTheFirstElement_isRetried(VirtualTime time) {
        AtomicInteger attempts = new AtomicInteger();
        subscribe(1_000, Flux.defer(() -> attempts.incrementAndGet() == 1 ? Flux.never() : Flux.just(1, 2)));
        subscriber.requestUnbounded();

        time.advance(Duration.ofSeconds(5));

        assertThat(signals).containsExactly("cancelled", 1, 2);
    }

    @Test
    void timeWithoutDemand_doesNotCount(VirtualTime time) {
        subscribe(1_000, source.asFlux());
        subscriber.request(1);
        source.tryEmitNext(1).orThrow();
        time.advance(Duration.ofHours(1));
        subscriber.request(1);
        time.advance(Duration.ofMillis(99));
        assertThat(signals).containsExactly(1);

        time.advance(Duration.ofMillis(1));

        assertThat(signals).containsExactly(1, "cancelled", TimeoutException.class);
    }

    @Test
    void slowSubscriber_isNoStall_andACancellationEndsTheTimer(VirtualTime time) {
        Guard guard = Guard.of("slow", policy(Timeout.class).with(Timeout::betweenElements, 100));
        var subscription = Publishers.guard(guard, source.asFlux())
                .subscribe(
                        each -> {
                            time.advance(Duration.ofSeconds(1));
                            signals.add(each);
                        },
                        signals::add);

        List.of(1, 2, 3).forEach(each -> source.tryEmitNext(each).orThrow());
        subscription.dispose();

        assertThat(signals).containsExactly(1, 2, 3);
    }

    @ParameterizedTest
    @CsvSource({
        "complete,10,70",
        "complete,30,10",
        "fail,10,50",
        "fail,30,10",
        "cancel,10,50",
        "cancel,30,10",
        "complete,-1,50"
    })
    void settledLimit_addsTheElements_andReturnsPermitsOnlyAtTheEnd(String end, int each, int left) {
        Guard guard = Guard.of(
                "settled",
                policy(RateLimit.class)
                        .with(RateLimit::permitsParameter, 0)
                        .amount(RateLimit::permitsUsed, (Integer amount) -> amount));
        Publishers.guard(guard, 50, source.asFlux()).subscribe(subscriber);
        subscriber.requestUnbounded();
        List.of(each, each, each).forEach(element -> source.tryEmitNext(element).orThrow());

        switch (end) {
            case "complete" -> source.tryEmitComplete().orThrow();
            case "fail" -> source.tryEmitError(new IOException()).orThrow();
            default -> subscriber.cancel();
        }

        assertThat(guard.call(left, () -> left)).isEqualTo(left);
        assertThatThrownBy(() -> guard.call(1, () -> 1)).isInstanceOf(RateLimitException.class);
    }

    @Test
    void subscriberThatThrows_cancelsTheSource_andReturnsThePermit() {
        Guard guard = Guard.of("one", policy(Bulkhead.class).with(Bulkhead::value, 1));
        Publishers.guard(guard, source.asFlux().doOnCancel(() -> signals.add("cancelled")))
                .subscribe(new CoreSubscriber<Integer>() {
                    @Override
                    public void onSubscribe(Subscription subscription) {
                        subscription.request(9);
                    }

                    @Override
                    public void onNext(Integer value) {
                        if (value == 2) {
                            throw new IllegalStateException();
                        }
                    }

                    @Override
                    public void onError(Throwable failure) {}

                    @Override
                    public void onComplete() {}
                });
        source.tryEmitNext(1).orThrow();

        assertThatIllegalStateException().isThrownBy(() -> source.tryEmitNext(2).orThrow());

        assertThat(signals).containsExactly("cancelled");
        assertThat(Publishers.guard(guard, Flux.just(3)).next().toFuture()).isCompletedWithValue(3);
    }
}
