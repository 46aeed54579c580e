package dev.reknit.runtime.scope;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.BreakerScope;
import dev.reknit.Classifier;
import dev.reknit.Classify;
import dev.reknit.Key;
import dev.reknit.RateLimit;
import dev.reknit.RateLimitException;
import dev.reknit.RateLimitType;
import dev.reknit.RefusedCallException;
import dev.reknit.RetryAfter;
import dev.reknit.Verdict;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Rate limits whose calls take several permits, or that pause when the callee asks for it. Woven. */
@ReknitTest(manual = true)
class WeightsAndPausesTest {
    private static final class Busy extends RuntimeException implements RetryAfter {
        private static final long serialVersionUID = 1;
        private final Duration wait;

        Busy(Duration wait) {
            this.wait = wait;
        }

        @Override
        public Duration retryAfter() {
            return wait;
        }
    }

    static final class Statuses implements Classifier {
        @Override
        public @Nullable Verdict classify(Throwable failure) {
            return null;
        }

        @Override
        public @Nullable Verdict classifyResult(Object result) {
            return result.equals(429) ? Verdict.NOT_EXECUTED.after(Duration.ofSeconds(5)) : null;
        }
    }

    static class Api {
        @RateLimit(value = 10, name = "api")
        void lookup() {}

        @RateLimit(value = 10, name = "api", permits = 4)
        void search() {}

        @RateLimit(value = 10, name = "api", permits = 2, permitsParameter = 1)
        void send(String to, List<String> mails) {}

        @RateLimit(value = 10, type = RateLimitType.ROLLING, permitsParameter = 0, maxWait = 1_500)
        CompletableFuture<Long> upload(long bytes) {
            return CompletableFuture.completedFuture(bytes);
        }

        @RateLimit(pauseOnRetryAfter = true, scope = BreakerScope.KEY)
        void ofTenant(@Key String tenant, @Nullable Duration pause) {
            if (pause != null) {
                throw new Busy(pause);
            }
        }

        @RateLimit
        void withoutOption(@Nullable Duration pause) {
            if (pause != null) {
                throw new Busy(pause);
            }
        }

        @Classify(Statuses.class)
        @RateLimit(pauseOnRetryAfter = true, maxWait = 10_000)
        CompletableFuture<Integer> status(int status) {
            return CompletableFuture.completedFuture(status);
        }
    }

    private final Api api = new Api();

    @Test
    void methodsShareALimit_eachTakesItsWeightOrNothing(VirtualTime time) {
        api.search();
        api.send("bob", List.of("a", "b"));
        assertThatThrownBy(api::search)
                .isInstanceOf(RateLimitException.class)
                .hasMessageContaining("10 permits per 1s");
        api.lookup();
        api.lookup();
        assertThatThrownBy(api::lookup).isInstanceOf(RateLimitException.class);
        time.advance(Duration.ofSeconds(1));
        api.send("bob", Collections.nCopies(5, "a"));
        assertThatThrownBy(() -> api.send("bob", List.of())).isInstanceOf(RateLimitException.class);
    }

    @Test
    void weightAboveTheLimit_isRejectedAndTakesNothing() {
        assertThatThrownBy(() -> api.send("bob", Collections.nCopies(6, "a")))
                .isInstanceOf(RefusedCallException.class)
                .hasMessageContaining("needs 12 permits, and a window has 10");
        assertThat(api.upload(Long.MAX_VALUE)).isCompletedExceptionally();
        api.send("bob", Collections.nCopies(5, "a"));
    }

    @Test
    void heavyCallWaits_lightOnesDoNotOvertakeIt(VirtualTime time) {
        assertThat(api.upload(6)).isCompleted();
        CompletableFuture<Long> heavy = api.upload(8);
        CompletableFuture<Long> light = api.upload(2);
        assertThat(api.upload(10)).as("its turn would come too late").isCompletedExceptionally();
        time.advance(Duration.ofMillis(999));
        assertThat(heavy).isNotDone();
        assertThat(light).isNotDone();
        time.advance(Duration.ofMillis(1));
        assertThat(heavy).isCompletedWithValue(8L);
        assertThat(light).isCompletedWithValue(2L);
    }

    @Test
    void calleeAsksForAPause_allCallersOfThatKeyAreRejectedUntilItsEnd(VirtualTime time) {
        assertThatThrownBy(() -> api.ofTenant("a", Duration.ofSeconds(30))).isInstanceOf(Busy.class);
        time.advance(Duration.ofSeconds(10));
        for (int i = 0; i < 3_000; i++) {
            api.ofTenant("other" + i, null); // Enough to sweep the idle keys.
        }
        assertThatThrownBy(() -> new Api().ofTenant("a", null))
                .isInstanceOfSatisfying(
                        RateLimitException.class,
                        paused -> assertThat(paused.retryAfter()).hasSeconds(20));
        time.advance(Duration.ofSeconds(20));
        api.ofTenant("a", null);
    }

    @Test
    void absurdPause_isCapped(VirtualTime time) {
        assertThatThrownBy(() -> api.ofTenant("a", Duration.ofSeconds(Long.MAX_VALUE)))
                .isInstanceOf(Busy.class);
        assertThatThrownBy(() -> api.ofTenant("a", null)).isInstanceOf(RateLimitException.class);
        time.advance(Duration.ofMinutes(1));
        api.ofTenant("a", null);
    }

    @Test
    void withoutTheOption_nobodyPauses() {
        assertThatThrownBy(() -> api.withoutOption(Duration.ofSeconds(30))).isInstanceOf(Busy.class);
        api.withoutOption(null);
    }

    @Test
    void classifiedResultAsksForAPause_othersWaitForItsEnd(VirtualTime time) {
        assertThat(api.status(429)).isCompletedWithValue(429);
        CompletableFuture<Integer> next = api.status(200);
        time.advance(Duration.ofMillis(4_999));
        assertThat(next).isNotDone();
        time.advance(Duration.ofMillis(1));
        assertThat(next).isCompletedWithValue(200);
    }
}
