package dev.reknit.runtime.scope;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.reknit.Bulkhead;
import dev.reknit.CircuitBreaker;
import dev.reknit.FaultToleranceException;
import dev.reknit.RateLimit;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** An occasional rejection has a stack trace. In a storm of them, only the first of each second have one. */
@ReknitTest
class RejectionTracesTest {
    private static final int TRACED = 100;

    private final CompletableFuture<String> response = new CompletableFuture<>();

    @CircuitBreaker(requestVolumeThreshold = 1, delay = 1, delayUnit = ChronoUnit.HOURS)
    void broken() {
        throw new IllegalStateException();
    }

    @RateLimit(value = 1, window = 1, windowUnit = ChronoUnit.HOURS)
    void limited() {}

    @RateLimit(value = 1, window = 1, windowUnit = ChronoUnit.HOURS)
    void alsoLimited() {}

    @Bulkhead(value = 1, waitingTaskQueue = 0)
    CompletableFuture<String> busy() {
        return response;
    }

    @Test
    void breaker(VirtualTime time) {
        assertThat(catchThrowable(this::broken)).isInstanceOf(IllegalStateException.class);
        assertStorm(time, this::broken, "its circuit breaker is open");
    }

    @Test
    void rateLimit(VirtualTime time) {
        limited();
        assertStorm(time, this::limited, "more than 1 calls per 1h");
    }

    @Test
    void bulkhead(VirtualTime time) {
        assertThat(busy()).isNotDone();
        assertStorm(
                time,
                () -> {
                    throw busy().handle((value, failure) -> failure).getNow(null);
                },
                "1 run at a time");
        response.complete("done");
    }

    @Test
    void storm_leavesTheTracesOfOtherMethods() {
        limited();
        alsoLimited();
        assertThat(rejections(this::limited).get(TRACED).getStackTrace()).isEmpty();
        assertThat(catchThrowable(this::alsoLimited).getStackTrace()).isNotEmpty();
    }

    private static void assertStorm(VirtualTime time, ThrowingCallable call, String message) {
        for (int second = 0; second < 2; second++) {
            List<Throwable> storm = rejections(call);
            assertThat(storm)
                    .doesNotHaveDuplicates()
                    .allSatisfy(each -> assertThat(each)
                            .isInstanceOf(FaultToleranceException.class)
                            .hasMessageContaining(message));
            assertThat(storm.subList(0, TRACED)).allMatch(each -> each.getStackTrace().length > 0);
            assertThat(storm.subList(TRACED, storm.size())).allMatch(each -> each.getStackTrace().length == 0);

            Throwable last = storm.get(storm.size() - 1);
            last.addSuppressed(storm.get(0));
            assertThat(last.getSuppressed()).containsExactly(storm.get(0));
            time.advance(Duration.ofSeconds(1));
        }
    }

    private static List<Throwable> rejections(ThrowingCallable call) {
        return Stream.generate(() -> catchThrowable(call)).limit(3 * TRACED).toList();
    }
}
