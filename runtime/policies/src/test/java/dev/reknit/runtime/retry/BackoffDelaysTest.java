package dev.reknit.runtime.retry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.reknit.Backoff;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.time.Duration;
import java.util.Random;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.LongRange;

/** Compares {@link BackoffDelays} with models that compute each retry in arbitrary precision. */
class BackoffDelaysTest {
    /** Up to this value, 104 days, a double represents every integer. */
    private static final long EXACT = 1L << 53;

    /** Any settings that {@link RetrySettings} accepts, with a bias towards the ends of the ranges. */
    @Provide
    Arbitrary<RetrySettings> settings() {
        Arbitrary<Long> nanos = Arbitraries.longs().greaterOrEqual(0);
        return Combinators.combine(
                        nanos,
                        nanos,
                        nanos,
                        Arbitraries.of(Backoff.class),
                        Arbitraries.doubles().between(1, 100))
                .as((delay, more, jitter, backoff, factor) -> {
                    long first = backoff == Backoff.EXPONENTIAL ? delay % EXACT : delay;
                    long longest = backoff == Backoff.FIXED ? Long.MAX_VALUE : plus(first, more);
                    return new RetrySettings(-1, first, 0, jitter, backoff, factor, longest, 0);
                });
    }

    @Property
    void delayWithoutJitter_matchesTheModel(
            @ForAll("settings") RetrySettings settings, @ForAll @IntRange(min = 1, max = 150) int retry) {
        long grown = new BackoffDelays(settings).grown(retry);
        BigDecimal twin = naive(settings, retry).min(BigDecimal.valueOf(settings.maxDelayNanos()));
        if (settings.backoff() == Backoff.EXPONENTIAL) {
            // Computed in doubles, and truncated to an integer.
            double error = 1 + twin.doubleValue() * 1e-12;
            assertThat((double) grown).isCloseTo(twin.doubleValue(), within(error));
        } else {
            assertThat(BigDecimal.valueOf(grown)).isEqualByComparingTo(twin);
        }
    }

    @Property
    void grown_staysInRangeAndNeverShrinks(
            @ForAll("settings") RetrySettings settings, @ForAll @IntRange(min = 1, max = 10_000) int retry) {
        BackoffDelays waits = new BackoffDelays(settings);
        assertThat(waits.grown(retry)).isBetween(settings.delayNanos(), settings.maxDelayNanos());
        assertThat(waits.grown(retry + 1)).isGreaterThanOrEqualTo(waits.grown(retry));
    }

    @Property
    void before_deviatesByJitterAtMostAndIsNeverNegative(
            @ForAll("settings") RetrySettings settings,
            @ForAll @IntRange(min = 1, max = 100) int retry,
            @ForAll long seed) {
        BackoffDelays waits = new BackoffDelays(settings);
        BigInteger grown = BigInteger.valueOf(waits.grown(retry));
        BigInteger jitter = BigInteger.valueOf(settings.jitterNanos());
        BigInteger wait = BigInteger.valueOf(waits.before(retry, Duration.ZERO, new Random(seed)));
        assertThat(wait).isBetween(grown.subtract(jitter).max(BigInteger.ZERO), grown.add(jitter));
        assertThat(waits.before(retry, Duration.ZERO, new Random(seed))).isEqualTo(wait.longValueExact());
    }

    @Property
    void before_withHintIsNeverShorterAndAtMostTheJitterLonger(
            @ForAll("settings") RetrySettings settings,
            @ForAll @IntRange(min = 1, max = 100) int retry,
            @ForAll @LongRange(min = 1) long seconds) {
        BackoffDelays waits = new BackoffDelays(settings);
        BigInteger hint = BigInteger.valueOf(seconds).multiply(BigInteger.valueOf(1_000_000_000));
        long wait = waits.before(retry, Duration.ofSeconds(seconds), new Random(0));
        BigInteger shortest = hint.min(BigInteger.valueOf(Long.MAX_VALUE));
        BigInteger jitter = BigInteger.valueOf(settings.jitterNanos());
        BigInteger grown = BigInteger.valueOf(waits.grown(retry));
        assertThat(BigInteger.valueOf(wait))
                .isBetween(
                        shortest.max(grown.subtract(jitter)),
                        shortest.max(grown).add(jitter));
    }

    /** The model: computes the delay of a retry step by step, without a maximum. */
    private static BigDecimal naive(RetrySettings settings, int retry) {
        BigDecimal before = BigDecimal.valueOf(settings.delayNanos());
        BigDecimal current = before;
        for (int i = 1; i < retry; i++) {
            BigDecimal next = switch (settings.backoff()) {
                case FIXED -> current;
                case EXPONENTIAL -> current.multiply(new BigDecimal(settings.factor()), MathContext.DECIMAL128);
                case FIBONACCI -> before.add(current);
            };
            before = current;
            current = next;
        }
        return current;
    }

    private static long plus(long delay, long more) {
        return delay + more < 0 ? Long.MAX_VALUE : delay + more;
    }
}
