package dev.reknit.runtime.combinations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.RateLimit;
import dev.reknit.RateLimitException;
import dev.reknit.Timeout;
import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.event.Notice;
import dev.reknit.runtime.event.RuntimeCode;
import dev.reknit.testkit.RecordedEvents;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Policies that cannot do their job are reported once. */
@ReknitTest
class IneffectivePoliciesTest {
    @Timeout(300)
    CompletableFuture<String> blocks(int millis, boolean fails, VirtualTime time) {
        time.advance(Duration.ofMillis(millis));
        return fails ? CompletableFuture.failedFuture(new IOException()) : CompletableFuture.completedFuture("ok");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void futureReturnedAfterItsTimeout_isKeptAndReported(boolean fails, VirtualTime time, RecordedEvents events) {
        for (int millis : new int[] {299, 3_000, 3_000}) {
            assertThat(blocks(millis, fails, time).isCompletedExceptionally()).isEqualTo(fails);
            assertThat(events.of(Event.PolicyWithoutEffect.class)).hasSize(millis < 300 ? 0 : 1);
        }
    }

    @RateLimit(value = 1, name = "mail")
    void mail(Runnable body) {
        body.run();
    }

    @RateLimit(value = 5, name = "other")
    void other(Runnable body) {
        body.run();
    }

    @Test
    void callRejectedHalfwayByItsOwnLimit_isReported(VirtualTime time, RecordedEvents events) {
        mail(() -> {});
        assertThatThrownBy(() -> other(() -> mail(() -> {}))).isInstanceOf(RateLimitException.class);
        assertThat(events.of(Notice.class)).isEmpty();
        for (int i = 0; i < 2; i++) {
            time.advance(Duration.ofMinutes(1));
            assertThatThrownBy(() -> mail(() -> mail(() -> {}))).isInstanceOf(RateLimitException.class);
        }
        assertThat(events.of(Notice.class)).map(Notice::condition).containsExactly(RuntimeCode.RATE_LIMIT_NESTED);
    }
}
