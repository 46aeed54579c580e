package dev.reknit.runtime.ratelimit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.RateLimitType;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Calls that take several permits. */
class WeightedLimitTest {
    private static final long WINDOW = 1_000_000;

    private final ManualClock clock = new ManualClock(Long.MAX_VALUE - 5);

    private record Taken(long nanos, int permits) {}

    @Test
    void rolling_admitsExactlyWhatFitsIntoTheLastWindow() {
        long base = Long.getLong("reknit.seed", System.nanoTime());
        for (long seed = base; seed < base + 200; seed++) {
            Random random = new Random(seed);
            int value = 1 + random.nextInt(30);
            RateLimiter limiter = new RateLimiter(
                    new RateLimitSettings(value, WINDOW, 0, RateLimitType.ROLLING), clock, random.nextBoolean());
            List<Taken> taken = new ArrayList<>();
            for (int step = 0; step < 100; step++) {
                clock.advance(random.nextInt((int) WINDOW / 3));
                long now = clock.now();
                int permits = 1 + random.nextInt(1 + random.nextInt(value));
                int recent = taken.stream()
                        .filter(each -> now - each.nanos < WINDOW)
                        .mapToInt(Taken::permits)
                        .sum();
                boolean fits = recent + permits <= value;
                assertThat(limiter.take(permits) == Limit.TAKEN)
                        .as("seed " + seed)
                        .isEqualTo(fits);
                if (fits) {
                    taken.add(new Taken(now, permits));
                }
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void callsThatWaitAsAdvised_getTheirPermitsAtTheRateOfTheLimit(RateLimitType type) {
        RateLimiter limiter = new RateLimiter(new RateLimitSettings(10, WINDOW, 0, type), clock, true);
        long start = clock.now();
        for (int call = 0; call < 22; call++) {
            long wait = limiter.take(5);
            if (wait != Limit.TAKEN) {
                clock.advance(wait - 1);
                assertThat(limiter.take(5)).isEqualTo(1);
                clock.advance(1);
                assertThat(limiter.take(5)).isEqualTo(Limit.TAKEN);
            }
        }
        assertThat(clock.now() - start).isEqualTo(10 * WINDOW);
        assertThat(limiter.acceptedTotal()).isEqualTo(110);
    }
}
