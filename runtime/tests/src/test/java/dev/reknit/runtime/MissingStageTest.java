package dev.reknit.runtime;

import static java.time.Duration.ofMillis;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Bulkhead;
import dev.reknit.Hedge;
import dev.reknit.Idempotent;
import dev.reknit.Retry;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import java.io.IOException;
import java.util.Arrays;
import java.util.Iterator;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** A method that returns null instead of a future never gives its caller a future with the value null. */
@ReknitTest(manual = true)
class MissingStageTest {
    private int attempts;

    @Retry(delay = 100, jitter = 0)
    CompletableFuture<?> retried(Supplier<CompletableFuture<?>> body) {
        return body.get();
    }

    @Retry(jitter = 0, exposeAttempt = true, on = "isStale")
    CompletableFuture<?> tested(Supplier<CompletableFuture<?>> body) {
        return body.get();
    }

    boolean isStale(Object value) {
        return "stale".equals(value);
    }

    @Bulkhead(value = 1, waitingTaskQueue = 1)
    CompletableFuture<?> queued(Supplier<CompletableFuture<?>> body) {
        return body.get();
    }

    @Hedge(delay = 100)
    @Idempotent
    CompletableFuture<?> hedged(Supplier<CompletableFuture<?>> body) {
        return body.get();
    }

    private Supplier<CompletableFuture<?>> returning(CompletableFuture<?>... results) {
        Iterator<CompletableFuture<?>> rest = Arrays.asList(results).iterator();
        return () -> {
            attempts++;
            return rest.next();
        };
    }

    private static void assertLacksStage(CompletableFuture<?> call) {
        assertThat(call.handle((value, failure) -> failure).getNow(null))
                .isInstanceOf(NullPointerException.class)
                .hasMessageContaining("MissingStageTest")
                .hasMessageContaining("completedFuture(null)");
    }

    @Test
    void callerHoldsNoFutureYet_getsNull() {
        assertThat(retried(() -> null)).isNull();
        assertThat(tested(() -> null)).isNull();
        assertThat(tested(returning(failedFuture(new IOException()), null))).isNull();
    }

    @Test
    void retryReturnsNull_futureFailsWithoutAnotherAttempt(VirtualTime time) {
        CompletableFuture<?> call = retried(returning(failedFuture(new IOException()), null));

        time.advance(ofMillis(1_000));

        assertLacksStage(call);
        assertThat(attempts).isEqualTo(2);
    }

    @Test
    void retryReturnsTheValueNull_futureSucceeds(VirtualTime time) {
        CompletableFuture<?> call =
                retried(returning(failedFuture(new IOException()), CompletableFuture.completedFuture(null)));

        time.advance(ofMillis(100));

        assertThat(call).isCompletedWithValue(null);
    }

    @Test
    void queuedCallReturnsNull_futureFailsAndFreesThePermit(VirtualTime time) {
        CompletableFuture<String> first = new CompletableFuture<>();
        var unused = queued(() -> first);
        CompletableFuture<?> call = queued(() -> null);

        first.complete("tea");
        time.advance(ofMillis(1));

        assertLacksStage(call);
        assertThat(queued(() -> first)).isSameAs(first);
    }

    @Test
    void hedgeReturnsNull_firstAttemptWins(VirtualTime time) {
        CompletableFuture<String> first = new CompletableFuture<>();
        CompletableFuture<?> call = hedged(returning(first, null));

        time.advance(ofMillis(100));
        first.complete("tea");

        assertThat(attempts).isEqualTo(2);
        assertThat(call.getNow(null)).isEqualTo("tea");
    }
}
