package dev.reknit.runtime.bulkhead;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.function.ToDoubleFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * {@link GradientLimit} in front of a simulated system that serves a fixed number of attempts at full speed.
 *
 * <p>The arguments of a {@code Simulation} are the seed, that capacity, the duration of an attempt in nanoseconds, and
 * the upper bound of the limit. {@code Integer.MAX_VALUE} callers are a permanent overload.
 */
@Tag("integration")
class GradientLimitTest {
    private static final long SECOND = 1_000_000_000L;

    @Test
    void steadyOverload_settlesJustAboveTheCapacity() {
        long base = Long.getLong("reknit.seed", System.nanoTime());
        for (long seed = base; seed < base + 40; seed++) {
            Random random = new Random(seed);
            int capacity = 1 + random.nextInt(60);
            Simulation system = new Simulation(seed, capacity, 1_000_000 + random.nextInt(20_000_000), 200);
            system.run(20 * SECOND, Integer.MAX_VALUE);
            int found = Math.max(capacity, GradientLimit.PROBE_LIMIT);
            double low = Double.MAX_VALUE;
            double high = 0;
            for (int i = 0; i < 50; i++) {
                system.run(SECOND / 10, Integer.MAX_VALUE);
                low = Math.min(low, system.gradient.limit());
                high = Math.max(high, system.gradient.limit());
            }
            String place = "seed " + seed + ", capacity " + capacity + ", limit " + low + " to " + high;
            assertThat(low).as(place).isGreaterThanOrEqualTo(Math.floor(0.8 * found));
            assertThat(high)
                    .as(place)
                    .isLessThanOrEqualTo(1.2 * (GradientLimit.TOLERANCE * found + Math.sqrt(found) + 1) + 1);
        }
    }

    @Test
    void systemSlowsDownPermanently_limitIsFoundAgainAfterTheNextProbe() {
        Simulation system = new Simulation(7, 30, 5_000_000, 200);
        system.run(20 * SECOND, Integer.MAX_VALUE);
        system.serviceNanos = 25_000_000;
        system.run(60 * SECOND, Integer.MAX_VALUE);
        assertThat(system.gradient.limit()).isBetween(24, 48);
    }

    @Test
    void capacityShrinks_limitFollows() {
        Simulation system = new Simulation(8, 40, 5_000_000, 200);
        system.run(20 * SECOND, Integer.MAX_VALUE);
        system.capacity = 10;
        system.run(5 * SECOND, Integer.MAX_VALUE);
        assertThat(system.gradient.limit()).isBetween(8, 19);
    }

    @Test
    void overloadEnds_limitReturnsToItsBoundAndNoProbeFollows() {
        Simulation system = new Simulation(9, 20, 5_000_000, 200);
        system.run(10 * SECOND, Integer.MAX_VALUE);
        assertThat(system.gradient.limit()).isLessThan(40);
        system.run(SECOND, 5);
        system.lowest = Integer.MAX_VALUE;
        system.run(70 * SECOND, 15);
        assertThat(system.lowest).isEqualTo(200);
    }

    @Test
    void healthySystem_limitNeverDropsHoweverNoisyItsLatency() {
        List<ToDoubleFunction<Random>> noises = List.of(
                random -> 1,
                random -> 0.5 + random.nextDouble(),
                Random::nextExponential,
                random -> Math.exp(random.nextGaussian()),
                random -> random.nextInt(10) == 0 ? 10 : 0.1);
        long base = Long.getLong("reknit.seed", System.nanoTime());
        for (long seed = base; seed < base + 4; seed++) {
            for (ToDoubleFunction<Random> noise : noises) {
                for (long latency : List.of(SECOND / 5, SECOND)) {
                    for (int callers : List.of(5, 50, 400)) {
                        Simulation system = new Simulation(seed, 1_000, latency, 500);
                        system.noise = noise;
                        system.run(100 * SECOND, callers);
                        assertThat(system.lowest)
                                .as(
                                        "seed %d, noise %d, %d ns, %d callers",
                                        seed, noises.indexOf(noise), latency, callers)
                                .isEqualTo(500);
                    }
                }
            }
        }
    }

    @Test
    void loadGrowsSlowlyBeyondTheCapacity_limitIsFound() {
        Simulation system = new Simulation(12, 20, 20_000_000, 200);
        for (int callers = 5; callers <= 100; callers++) {
            system.run(SECOND, callers);
        }
        assertThat(system.gradient.limit()).isLessThan(40);
    }

    @Test
    void upperBound_isRespectedAndMayChange() {
        Simulation system = new Simulation(10, 100, 5_000_000, 20);
        system.run(20 * SECOND, Integer.MAX_VALUE);
        assertThat(system.gradient.limit()).isEqualTo(20);
        system.gradient.upperBound(7);
        assertThat(system.gradient.limit()).isEqualTo(7);
        system.run(5 * SECOND, Integer.MAX_VALUE);
        assertThat(system.gradient.limit()).isEqualTo(7);
    }

    @Test
    void upperBoundOfOne_keepsTheLimitAtOne() {
        Simulation system = new Simulation(11, 100, 5_000_000, 1);
        system.run(40 * SECOND, Integer.MAX_VALUE);
        assertThat(system.gradient.limit()).isEqualTo(1);
    }

    @Test
    void attemptsThatFailImmediately_areIgnored() {
        GradientLimit gradient = new GradientLimit(100, 0);
        long now = 0;
        for (int i = 0; i < 4_000; i++) {
            now += 1_000_000;
            // If the failures set the baseline, the successes after them would look slow.
            boolean failed = i / 1_000 % 2 == 0;
            assertThat(gradient.ended(now - (failed ? 1_000 : 500_000), now, 50, failed))
                    .isFalse();
        }
        assertThat(gradient.limit()).isEqualTo(100);
    }

    /** A system that slows all attempts equally when it is over capacity. Callers use every available permit. */
    private static final class Simulation {
        private final Random random;
        private final GradientLimit gradient;
        private final PriorityQueue<Attempt> running = new PriorityQueue<>(Comparator.comparingLong(Attempt::end));
        private int capacity;
        private long serviceNanos;
        private ToDoubleFunction<Random> noise = each -> 0.9 + 0.2 * each.nextDouble();
        private int lowest = Integer.MAX_VALUE;
        private long now;

        private record Attempt(long begun, long end) {}

        Simulation(long seed, int capacity, long serviceNanos, int most) {
            random = new Random(seed);
            now = random.nextLong();
            this.capacity = capacity;
            this.serviceNanos = serviceNanos;
            gradient = new GradientLimit(most, now);
        }

        void run(long nanos, int callers) {
            long end = now + nanos;
            while (now - end < 0) {
                while (running.size() < Math.min(gradient.limit(), callers)) {
                    double load = Math.max(1, (running.size() + 1.0) / capacity);

                    running.add(new Attempt(now, now + (long) (serviceNanos * load * noise.applyAsDouble(random))));
                }
                int together = running.size();
                Attempt ended = running.remove();
                now = ended.end;
                gradient.ended(ended.begun, now, together, false);
                lowest = Math.min(lowest, gradient.limit());
            }
        }
    }
}
