package dev.reknit.runtime.timeout;

import static dev.reknit.runtime.Guard.policy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Hedge;
import dev.reknit.Idempotent;
import dev.reknit.Redundant;
import dev.reknit.Retry;
import dev.reknit.Timeout;
import dev.reknit.TimeoutException;
import dev.reknit.TimeoutMode;
import dev.reknit.runtime.Guard;
import dev.reknit.testkit.Chaos;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Attempts on worker threads take the same virtual time in every run. */
@ReknitTest
@org.junit.jupiter.api.Timeout(60)
class WorkersInVirtualTimeTest {
    private static final int RUNS = Boolean.getBoolean("reknit.slow") ? 200 : 10;

    /** A call takes 3,400 ms: three attempts with the default timeout of one second, and two delays of 200 ms. */
    @ParameterizedTest
    @EnumSource
    void hangingAttempts_eachTakeTheirTimeout(TimeoutMode mode, Chaos chaos, VirtualTime time) {
        Guard guard = Guard.of(
                getClass(),
                "timed",
                policy(Retry.class)
                        .with(Retry::maxRetries, 2)
                        .with(Retry::delay, 200L)
                        .with(Retry::jitter, 0L),
                policy(Timeout.class).with(Timeout::mode, mode));
        chaos.everywhere().hang();
        for (int run = 1; run <= RUNS; run++) {
            assertThatThrownBy(() -> guard.call(() -> "ok")).isInstanceOf(TimeoutException.class);
            assertThat(chaos.struck()).isEqualTo(3 * run);
            assertThat(time.now()).hasMillis(3_400L * run);
        }
    }

    @ParameterizedTest
    @EnumSource
    void hedge_winsAfterItsDelay(TimeoutMode mode, VirtualTime time) throws Exception {
        Guard guard = Guard.of(
                getClass(),
                "hedged",
                policy(Hedge.class).with(Hedge::delay, 100L).with(Hedge::mode, mode));
        for (int run = 1; run <= RUNS; run++) {
            AtomicInteger attempts = new AtomicInteger();
            assertThat(guard.call(() -> takes(attempts.incrementAndGet() == 1 ? 500 : 30)))
                    .isEqualTo(30);
            assertThat(time.now()).hasMillis(130L * run);
        }
        time.advance(Duration.ofSeconds(1));
    }

    private static int takes(int millis) throws InterruptedException {
        Slow.sleep(millis);
        return millis;
    }

    @SuppressWarnings("NullAway")
    static class Mirrors {
        final List<Callable<Integer>> all = List.of(() -> answer(5_000), () -> answer(30));

        @Redundant(from = "all", timeout = 100)
        @Idempotent
        Callable<Integer> pool;

        int answer(int millis) throws InterruptedException {
            return takes(millis);
        }
    }

    @Test
    void pool_failsOverAfterItsTimeout(VirtualTime time) throws Exception {
        for (int run = 1; run <= RUNS; run++) {
            assertThat(new Mirrors().pool.call()).isEqualTo(30);
            assertThat(time.now()).hasMillis(130L * run);
        }
    }
}
