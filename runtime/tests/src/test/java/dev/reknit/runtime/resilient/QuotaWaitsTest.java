package dev.reknit.runtime.resilient;

import static dev.reknit.runtime.Guard.policy;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.BreakerScope;
import dev.reknit.Classifier;
import dev.reknit.Classify;
import dev.reknit.Idempotent;
import dev.reknit.Key;
import dev.reknit.RateLimit;
import dev.reknit.RateLimitException;
import dev.reknit.Retry;
import dev.reknit.TimeoutException;
import dev.reknit.Verdict;
import dev.reknit.preset.Resilient;
import dev.reknit.runtime.Guard;
import dev.reknit.runtime.PolicySettings;
import dev.reknit.runtime.Reknit;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Waits for a permit and for {@code Retry-After}, within a {@code callTimeout}. */
@ReknitTest
class QuotaWaitsTest {
    static final class Quota implements Classifier {
        @Override
        public Verdict classify(Throwable failure) {
            return Verdict.NOT_EXECUTED.after(ofMinutes(15));
        }
    }

    private final AtomicInteger stored = new AtomicInteger();
    private VirtualTime time;

    @BeforeEach
    void start(VirtualTime time) {
        this.time = time;
    }

    @Test
    void overload_almostEveryPermitGetsAnAnswer() {
        List<CompletableFuture<String>> calls = new ArrayList<>();
        for (int i = 0; i < 1_500; i++) {
            calls.add(getLater());
            time.advance(ofMillis(80));
        }
        time.advance(ofSeconds(40));
        // The limit has about 1,240 permits until the last call ends.
        assertThat(calls.stream()
                        .filter(each -> each.isDone() && !each.isCompletedExceptionally())
                        .count())
                .isGreaterThan(1_150);
        assertPeakIsAnswered(150); // The overload has no lasting effect.
    }

    @Test
    void peakWithinTheCallTimeout_isAnsweredInFull() {
        assertPeakIsAnswered(150);
    }

    @Test
    void overloadOfOneKey_leavesThePeakOfAnotherAnswered() {
        for (int i = 0; i < 450; i++) {
            var unused = time.schedule(ofMillis(70L * i).toNanos(), () -> {
                var unusedCall = getFor("overloaded");
            });
        }
        time.advance(ofSeconds(15));
        assertPeakIsAnswered(150, () -> getFor("other"));
    }

    @Test
    void stagesWithoutATimeout_waitForMaxWait() {
        Reknit.configuration().set("Timeout/enabled", "false");
        assertPeakIsAnswered(300);
    }

    private void assertPeakIsAnswered(int size) {
        assertPeakIsAnswered(size, this::getLater);
    }

    private void assertPeakIsAnswered(int size, Supplier<CompletableFuture<String>> call) {
        List<CompletableFuture<String>> calls = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            calls.add(call.get());
            time.advance(ofMillis(80));
        }
        time.advance(ofSeconds(40));
        assertThat(calls).allSatisfy(each -> assertThat(each).isCompletedWithValue("answer"));
    }

    @Test
    void blockingCallBehindABacklog_isSentWithoutTimeOnlyOnce() {
        var first = getLater();
        time.advance(ofMillis(100));
        for (int i = 0; i < 39; i++) {
            var unused = takePermit();
        }
        assertThatThrownBy(this::get).isInstanceOf(TimeoutException.class);
        for (int i = 0; i < 100; i++) {
            int delay = i < 39 ? 0 : 50 * (i - 38);
            var unused = time.schedule(ofMillis(delay).toNanos(), this::takePermit);
        }
        time.advance(Duration.ZERO);
        assertThatThrownBy(this::get).isInstanceOf(RateLimitException.class);
        time.advance(ofSeconds(40));
        assertThat(first).isCompletedWithValue("answer");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Retry/maxRetries=4",
                "Retry/maxRetries=0",
                "Retry/retryOn=java.io.IOException",
                "Timeout/enabled=false",
                "reknit/compatibility=resilience4j",
                "reknit/configs/lone/order=RateLimit,Retry,CircuitBreaker,Timeout,Bulkhead"
            })
    void loneCallWithALatePermit_succeeds(String setting) throws Exception {
        String[] parts = setting.split("=", -1);
        Reknit.configuration().set(parts[0], parts[1]);
        Reknit.configuration().set("reknit/configs/lone/Retry/callTimeout", "4s");
        Guard guard = Guard.of(
                "lone", policy(Resilient.class), Guard.configured("lone"), onePermitIn(3), Guard.idempotent(true));
        for (int i = 0; i < 2; i++) {
            assertThat(guard.call(this::answer)).isEqualTo("answer");
            assertThat(time.await(guard.stage(this::answerLater))).isEqualTo("answer");
        }
        assertThat(time.now()).isGreaterThan(ofSeconds(9));
    }

    @Test
    void stageWithOnlyMaxDuration_keepsWaiting() throws Exception {
        Guard guard = Guard.of("patient", policy(Retry.class).with(Retry::maxDuration, 1_000), onePermitIn(10));
        time.await(guard.stage(this::answerLater));
        assertThat(time.await(guard.stage(this::answerLater))).isEqualTo("answer");
    }

    @Test
    void waitBeyondMaxDuration_countsForTheCallTimeout() throws Exception {
        Reknit.configuration().set("Retry/maxDuration", "500ms");
        Guard guard = Guard.of(
                "both",
                policy(Resilient.class).with(Resilient::callTimeout, 4_000),
                onePermitIn(2),
                Guard.idempotent(true));
        time.await(guard.stage(this::answerLater));
        assertThatThrownBy(() -> time.await(guard.stage(CompletableFuture<String>::new)))
                .hasCauseInstanceOf(TimeoutException.class);
        assertThat(time.now()).isEqualTo(ofMillis(4_300));
    }

    @Test
    void longRetryAfter_isAwaitedByABatch() throws Exception {
        for (int i = 0; i < 250; i++) {
            put();
        }
        for (int i = 0; i < 250; i++) {
            time.await(putLater());
        }
        assertThat(stored).hasValue(500);
    }

    @Test
    void writtenMaxRetryAfter_holdsEvenWithTheDefaultValue() {
        stored.set(100);
        assertThatThrownBy(this::putWithinAMinute).isInstanceOf(IOException.class);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Classify/maxRetryAfter=60s",
                "reknit/defaults/Classify/maxRetryAfter=60s",
                "Retry/awaitRecovery=false",
                "Retry/callTimeout=10m"
            })
    void retryAfterBeyondAConfiguredLimit_endsTheCallAtOnce(String setting) {
        String[] parts = setting.split("=", -1);
        Reknit.configuration().set(parts[0], parts[1]);
        stored.set(100);
        assertThatThrownBy(this::put).isInstanceOf(IOException.class);
        assertThat(time.now()).isZero();
    }

    @Resilient(timeout = 2_000, callTimeout = 4_000)
    @RateLimit(name = "server", value = 10, maxWait = 30_000)
    @Idempotent
    CompletableFuture<String> getLater() {
        return answerLater();
    }

    @Resilient(timeout = 2_000, callTimeout = 4_000, scope = BreakerScope.KEY)
    @RateLimit(value = 10, maxWait = 30_000, scope = BreakerScope.KEY)
    @Idempotent
    CompletableFuture<String> getFor(@Key String tenant) {
        return answerLater();
    }

    @Resilient(timeout = 2_000, callTimeout = 4_000)
    @RateLimit(name = "server", value = 10, maxWait = 30_000)
    @Idempotent
    String get() throws InterruptedException {
        return answer();
    }

    @RateLimit(name = "server", value = 10, maxWait = 30_000)
    CompletionStage<String> takePermit() {
        return answerLater();
    }

    @Resilient(callTimeout = 1_200_000, awaitRecovery = true)
    @Classify(Quota.class)
    @Idempotent
    int put() throws IOException {
        return store();
    }

    @Resilient(callTimeout = 1_200_000, awaitRecovery = true)
    @Classify(Quota.class)
    @Idempotent
    CompletionStage<Integer> putLater() throws IOException {
        return CompletableFuture.completedFuture(store());
    }

    @Resilient(callTimeout = 1_200_000, awaitRecovery = true)
    @Classify(value = Quota.class, maxRetryAfter = 60_000)
    @Idempotent
    int putWithinAMinute() throws IOException {
        return store();
    }

    /** Accepts 100 items in each quarter of an hour. */
    private int store() throws IOException {
        if (stored.get() >= 100 * (1 + time.now().toMinutes() / 15)) {
            throw new IOException("429");
        }
        return stored.incrementAndGet();
    }

    private static PolicySettings<RateLimit> onePermitIn(long seconds) {
        return policy(RateLimit.class)
                .with(RateLimit::value, 1)
                .with(RateLimit::window, seconds)
                .with(RateLimit::maxWait, 30_000);
    }

    private String answer() throws InterruptedException {
        time.sleep(ofMillis(300).toNanos());
        return "answer";
    }

    private CompletableFuture<String> answerLater() {
        CompletableFuture<String> answer = new CompletableFuture<>();
        var unused = time.schedule(ofMillis(300).toNanos(), () -> answer.complete("answer"));
        return answer;
    }
}
