package dev.reknit.reactor;

import static dev.reknit.runtime.Guard.policy;
import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Classify;
import dev.reknit.Fallback;
import dev.reknit.Retry;
import dev.reknit.runtime.Guard;
import dev.reknit.runtime.PolicySettings;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.reactivestreams.Publisher;
import org.reactivestreams.Subscriber;
import org.reactivestreams.Subscription;
import reactor.core.publisher.BaseSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Operators;

/** Each element of a guarded source either reaches the subscriber or a fallback, or is discarded, exactly once. */
class DiscardTest {
    private final List<Object> discarded = new CopyOnWriteArrayList<>();
    private final AtomicInteger attempts = new AtomicInteger();

    /** Stands for a pooled buffer. */
    private record Buffer(int number) {}

    private static PolicySettings<Classify> failingBelow(int number) {
        return policy(Classify.class).test(Classify::failIf, Buffer.class, each -> each.number < number);
    }

    private <T> T rejectingTwo(Function<Guard, T> call) {
        return call.apply(Guard.of("rejecting", policy(Retry.class).with(Retry::jitter, 0L), failingBelow(2)));
    }

    @Test
    void rejectedValues_areDiscarded() {
        Mono<Buffer> source = Mono.fromCallable(() -> new Buffer(attempts.getAndIncrement()));

        Buffer value = rejectingTwo(guard -> Publishers.guard(guard, source)
                .doOnDiscard(Buffer.class, discarded::add)
                .block());
        assertThat(value.number).isEqualTo(2);
        attempts.set(0);
        List<Buffer> elements = rejectingTwo(guard -> Publishers.guard(guard, source.flux())
                .doOnDiscard(Buffer.class, discarded::add)
                .collectList()
                .block());
        assertThat(elements).containsExactly(new Buffer(2));

        assertThat(discarded).containsExactly(new Buffer(0), new Buffer(1), new Buffer(0), new Buffer(1));
    }

    @Test
    void valueThatAFallbackReceives_isLeftToIt() {
        Guard guard = Guard.of(
                "falling",
                failingBelow(2),
                policy(Fallback.class).answer(Fallback::fallbackMethod, failure -> Mono.just(new Buffer(9))));

        assertThat(Publishers.guard(guard, Mono.fromCallable(() -> new Buffer(0)))
                        .doOnDiscard(Buffer.class, discarded::add)
                        .block())
                .isEqualTo(new Buffer(9));
        assertThat(discarded).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 3, Integer.MAX_VALUE})
    void cancellationBesideTheProducer_losesNoElement(int demand) {
        Guard guard = Guard.of("cancelled", policy(Retry.class));
        for (int round = 0; round < 2_000; round++) {
            List<Object> seen = new CopyOnWriteArrayList<>();
            List<Buffer> buffers = IntStream.range(0, 8).mapToObj(Buffer::new).toList();
            Source source = new Source();
            BaseSubscriber<Buffer> subscriber = new BaseSubscriber<>() {
                @Override
                protected void hookOnSubscribe(Subscription subscription) {
                    if (demand > 0) {
                        request(demand);
                    }
                }

                @Override
                protected void hookOnNext(Buffer element) {
                    seen.add(element);
                }
            };
            Publishers.guard(guard, Flux.from(source))
                    .doOnDiscard(Buffer.class, seen::add)
                    .subscribe(subscriber);
            CountDownLatch begun = new CountDownLatch(1);
            CompletableFuture<Void> producer = CompletableFuture.runAsync(() -> buffers.forEach(each -> {
                if (!source.emit(each)) {
                    seen.add(each);
                }
                begun.countDown();
            }));
            while (round % 2 == 0 && begun.getCount() > 0) {
                Thread.onSpinWait();
            }
            subscriber.cancel();
            producer.join();

            assertThat(seen).as("round %d", round).containsExactlyInAnyOrderElementsOf(buffers);
        }
    }

    /** Emits on demand, even after a cancellation. Reactor's sinks may discard an element twice. */
    private static final class Source implements Publisher<Buffer>, Subscription {
        private final AtomicLong requested = new AtomicLong();
        private final AtomicReference<Subscriber<? super Buffer>> subscriber = new AtomicReference<>();
        private long emitted;

        boolean emit(Buffer element) {
            boolean isWanted = emitted < requested.get();
            if (isWanted) {
                emitted++;
                subscriber.get().onNext(element);
            }
            return isWanted;
        }

        @Override
        public void subscribe(Subscriber<? super Buffer> added) {
            subscriber.set(added);
            added.onSubscribe(this);
        }

        @Override
        public void request(long count) {
            requested.accumulateAndGet(count, Operators::addCap);
        }

        @Override
        public void cancel() {}
    }
}
