package dev.reknit.reactor;

import static dev.reknit.runtime.Guard.policy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.TimeoutException;
import dev.reknit.preset.Resilient;
import dev.reknit.runtime.Guard;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import java.io.IOException;
import java.time.Duration;
import java.util.NoSuchElementException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The attributes of {@link Resilient} for the whole call apply to publishers. */
@ReknitTest
class WholeCallPublishersTest {
    private final AtomicInteger count = new AtomicInteger();
    private final Guard guard = Guard.of(
            "stock",
            policy(Resilient.class)
                    .with(Resilient::callTimeout, 7_000)
                    .with(Resilient::awaitRecovery, true)
                    .with(Resilient::answers, NoSuchElementException.class),
            Guard.idempotent(true));

    @Test
    void hang_isCancelledAtTheCallTimeout(VirtualTime time) {
        Mono<Object> hanging = Mono.never().doOnCancel(count::incrementAndGet);
        assertThatThrownBy(() -> time.await(Publishers.guard(guard, hanging).toFuture()))
                .hasCauseInstanceOf(TimeoutException.class);
        assertThat(time.now()).hasSeconds(7);
        assertThat(count).hasValue(2);
    }

    @Test
    void answer_isNotRetried(VirtualTime time) {
        Mono<Object> missing = Mono.error(new NoSuchElementException()).doOnSubscribe(any -> count.incrementAndGet());
        assertThatThrownBy(() -> time.await(Publishers.guard(guard, missing).toFuture()))
                .hasCauseInstanceOf(NoSuchElementException.class);
        assertThat(count).hasValue(1);
    }

    @Test
    void outage_isAwaited_andAStreamOutlastsTheCallTimeout(VirtualTime time) throws Exception {
        Flux<Integer> slow = Flux.create(sink -> {
            sink.next(1);
            time.schedule(Duration.ofMinutes(1).toNanos(), () -> sink.next(2).complete());
        });
        Flux<Integer> server = Flux.defer(() -> time.now().toSeconds() < 5 ? Flux.error(new IOException()) : slow);
        assertThat(time.await(Publishers.guard(guard, server).collectList().toFuture()))
                .containsExactly(1, 2);
    }
}
