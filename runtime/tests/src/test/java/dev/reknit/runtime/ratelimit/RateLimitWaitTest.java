package dev.reknit.runtime.ratelimit;

import static dev.reknit.runtime.Guard.policy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.BreakerScope;
import dev.reknit.OnOutage;
import dev.reknit.RateLimit;
import dev.reknit.RateLimitException;
import dev.reknit.RateLimitType;
import dev.reknit.runtime.Deadline;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Guard;
import dev.reknit.runtime.PolicySettings;
import dev.reknit.runtime.RateLimitStore;
import dev.reknit.runtime.RateLimitStores;
import dev.reknit.runtime.Reknit;
import dev.reknit.testkit.RecordedEvents;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Calls that wait for a permit, local or shared. */
@ReknitTest
class RateLimitWaitTest {
    private VirtualTime time;

    @BeforeEach
    void useTime(VirtualTime given) {
        time = given;
    }

    private static PolicySettings<RateLimit> limit(int permits, long maxWait) {
        return policy(RateLimit.class).with(RateLimit::value, permits).with(RateLimit::maxWait, maxWait);
    }

    private static Guard shared(OnOutage onOutage) {
        return Guard.of(
                "shared",
                limit(1, 500)
                        .with(RateLimit::name, "api")
                        .with(RateLimit::shared, true)
                        .with(RateLimit::onOutage, onOutage));
    }

    private CompletableFuture<Long> start(Guard guard, String key) {
        return guard.stage(
                        key, () -> CompletableFuture.completedFuture(time.now().toMillis()))
                .toCompletableFuture();
    }

    private long call(Guard guard, boolean staged) throws Throwable {
        try {
            return staged
                    ? time.await(start(guard, ""))
                    : guard.call(() -> time.now().toMillis());
        } catch (ExecutionException e) {
            throw e.getCause();
        }
    }

    @ParameterizedTest
    @CsvSource({"FIXED, 0 0 1000 1000 2000", "ROLLING, 0 0 1000 1000 2000", "SMOOTH, 0 500 1000 1500 2000"})
    void blockingCalls_arePaced(RateLimitType type, String times) throws Throwable {
        Guard guard = Guard.of("paced", limit(2, 1000).with(RateLimit::type, type));
        for (String each : times.split(" ")) {
            assertThat(call(guard, false)).isEqualTo(Long.parseLong(each));
        }
    }

    @ParameterizedTest
    @EnumSource(RateLimitType.class)
    void stages_waitInOrder_andHopelessOnesAreRejectedAtOnce(RateLimitType type) {
        Guard guard = Guard.of(
                "ordered", limit(1, 2000).with(RateLimit::type, type).with(RateLimit::scope, BreakerScope.KEY));
        List<CompletableFuture<Long>> calls =
                List.of(start(guard, "a"), start(guard, "a"), start(guard, "a"), start(guard, "b"));
        assertThat(start(guard, "a")).isCompletedExceptionally();
        time.advance(Duration.ofSeconds(5));
        assertThat(calls).map(each -> each.getNow(-1L)).containsExactly(0L, 1000L, 2000L, 0L);
    }

    @Test
    void cancelledOrInterruptedCall_usesNoPermit() throws Throwable {
        Guard guard = Guard.of("cancelled", limit(1, 5000));
        call(guard, false);
        start(guard, "").cancel(false);
        Thread.currentThread().interrupt();
        assertThatThrownBy(() -> call(guard, false)).isInstanceOf(RateLimitException.class);
        assertThat(Thread.interrupted()).isTrue();
        assertThat(time.pending()).isEmpty();
        assertThat(call(guard, true)).isEqualTo(1000);
    }

    @Test
    void callersDeadline_limitsTheWait() throws Throwable {
        Guard guard = Guard.of("late", limit(1, 5000));
        call(guard, false);
        try (Environment.Binding bound =
                Deadline.in(Environment.current(), 1_000_000).bind()) {
            assertThatThrownBy(() -> call(guard, false)).isInstanceOf(RateLimitException.class);
        }
        assertThat(time.now()).isZero();
    }

    @Test
    void changedSettings_applyToWaitingCalls() throws Exception {
        Guard guard = Guard.of("changed", limit(1, 5000));
        List<CompletableFuture<Long>> calls = List.of(start(guard, ""), start(guard, ""), start(guard, ""));
        Reknit.configuration().set(Map.of("RateLimit/value", "2", "RateLimit/window", "1m"));
        assertThat(time.await(calls.get(1))).isZero();
        assertThatThrownBy(() -> time.await(calls.get(2))).hasCauseInstanceOf(RateLimitException.class);
        assertThat(time.now()).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void sharedLimit_withoutBackEnd_fails(boolean staged) {
        assertThatThrownBy(() -> call(shared(OnOutage.ALLOW), staged))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("reknit-bucket4j");
    }

    @ParameterizedTest
    @CsvSource({
        "LOCAL, 1, false",
        "LOCAL, 1, true",
        "REJECT, 0, false",
        "REJECT, 0, true",
        "ALLOW, 5, false",
        "ALLOW, 5, true"
    })
    void outage_hasTheStatedBehaviour_andEnds(OnOutage onOutage, int admitted, boolean staged, RecordedEvents events)
            throws Throwable {
        AtomicInteger requests = new AtomicInteger();
        RateLimitStores.of(Environment.current())
                .install(request -> requests.incrementAndGet() == 1
                        ? CompletableFuture.failedFuture(new IOException("down"))
                        : CompletableFuture.completedFuture(new RateLimitStore.Reservation(true, request.maxWait())));
        Guard guard = shared(onOutage);
        for (int i = 0; i < 5; i++) {
            if (i < admitted) {
                call(guard, staged);
            } else {
                assertThatThrownBy(() -> call(guard, staged)).isInstanceOf(RateLimitException.class);
            }
        }
        assertThat(requests).hasValue(1);
        time.advance(Duration.ofSeconds(1));
        assertThat(call(guard, staged)).isEqualTo(1500);
        assertThat(events.codes()).containsOnlyOnce("RATE_LIMIT_STORE_DOWN", "RATE_LIMIT_STORE_RECOVERED");
    }
}
