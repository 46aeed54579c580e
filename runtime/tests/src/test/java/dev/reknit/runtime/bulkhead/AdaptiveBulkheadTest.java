package dev.reknit.runtime.bulkhead;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Bulkhead;
import dev.reknit.runtime.scenario.Guarded;
import dev.reknit.runtime.scenario.Play;
import dev.reknit.runtime.scenario.Script;
import dev.reknit.runtime.scenario.Staged;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An adaptive bulkhead in front of a server, with calls that arrive at a steady rate. */
@ReknitTest(manual = true)
class AdaptiveBulkheadTest {
    @Bulkhead(value = 500, adaptive = true, waitingTaskQueue = 0)
    interface Adaptive {}

    private final Guarded guarded = Play.guarded(Adaptive.class);
    private int running;

    /**
     * Makes calls for 70 seconds, at a rate that keeps 50 in flight without overload; returns the number of rejections.
     */
    private int rejections(VirtualTime time, Duration latency, int capacity) throws Throwable {
        Duration gap = latency.dividedBy(50);
        Script server = Staged.making(() -> {
            CompletableFuture<Object> answer = new CompletableFuture<>();
            running++;
            time.schedule(latency.toNanos() * Math.max(capacity, running) / capacity, () -> {
                running--;
                answer.complete("done");
            });
            return answer;
        });
        int rejected = 0;
        while (time.now().toSeconds() < 70) {
            rejected += Play.begin(guarded, server).toCompletableFuture().isCompletedExceptionally() ? 1 : 0;
            time.advance(gap);
        }
        return rejected;
    }

    @AfterEach
    void finishCalls(VirtualTime time) {
        time.advance(Duration.ofMinutes(10));
    }

    @ParameterizedTest
    @ValueSource(ints = {200, 1_000})
    void healthyServer_noCallIsRejected(int latencyMillis, VirtualTime time) throws Throwable {
        assertThat(rejections(time, Duration.ofMillis(latencyMillis), 1_000)).isZero();
    }

    @Test
    void serverWithHalfTheCapacityNeeded_isKeptNearItsCapacity(VirtualTime time) throws Throwable {
        assertThat(rejections(time, Duration.ofMillis(200), 25)).isPositive();
        assertThat(running).isBetween(20, 40);
    }
}
