package dev.reknit.runtime.resilient;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Idempotent;
import dev.reknit.RateLimit;
import dev.reknit.preset.Resilient;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntUnaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A waiting rate limit distinguishes a lost request from an overload. */
@ReknitTest
class LostRequestTest {
    private VirtualTime time;
    private IntUnaryOperator latencyMillis;
    private int items;
    private int requests;
    private int answers;

    @BeforeEach
    void start(VirtualTime time) {
        this.time = time;
    }

    @ParameterizedTest
    @ValueSource(ints = {200, 2_000})
    void oneRequestOfABatchIsLost_oneItemFails(int size) {
        latencyMillis = request -> request == 50 ? 60_000 : 50;
        items = size;
        for (int i = 0; i < 30; i++) {
            work();
        }
        time.advance(ofMinutes(10));

        assertThat(answers).isEqualTo(size - 1);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 300})
    void overload_keepsItsAnswersWhateverTheEarlierLatency(int earlierMillis) {
        latencyMillis = request -> request < 300 ? earlierMillis : 300;
        for (int i = 0; i < 1_500; i++) {
            var unused = get().thenRun(() -> answers++);
            time.advance(ofMillis(80));
        }
        time.advance(ofMinutes(1));

        // The limit has about 1,240 permits until the last call ends.
        assertThat(answers).isGreaterThanOrEqualTo(1_209);
    }

    private void work() {
        if (items-- > 0) {
            var unused = get().whenComplete((answer, failure) -> {
                answers += failure == null ? 1 : 0;
                var unusedTimer = time.schedule(0, this::work);
            });
        }
    }

    @Resilient(timeout = 2_000, callTimeout = 4_000)
    @RateLimit(value = 10, maxWait = 30_000)
    @Idempotent
    CompletableFuture<String> get() {
        CompletableFuture<String> answer = new CompletableFuture<>();
        var unused = time.schedule(
                ofMillis(latencyMillis.applyAsInt(++requests)).toNanos(), () -> answer.complete("answer"));
        return answer;
    }
}
