package dev.reknit.benchmarks.incident;

import static dev.reknit.benchmarks.incident.EventLoop.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.benchmarks.incident.Application.Result;
import dev.reknit.benchmarks.incident.Situation.Batch;
import dev.reknit.benchmarks.incident.Situation.Handlers;
import dev.reknit.benchmarks.incident.Situation.Health;
import dev.reknit.benchmarks.incident.Situation.Key;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Simulated applications with random parameters, in virtual time. A share of their calls uses keys that the server
 * answers slowly, with a failure or never.
 */
@Tag("integration")
class RandomSituationsTest {
    private final long seed = Long.getLong("reknit.seed", System.nanoTime());
    private final SplittableRandom random = new SplittableRandom(seed);

    @Test
    void chainWithBadKeys_doesNotMultiplyRequests() {
        Situation situation = draw(new Handlers(random.nextInt(100, 130), 3, 120), Key.BROKEN, 0.03, 0.05);
        Result result = run(situation, Application.guards(Contender.RESILIENT));
        assertThat(result.load()).as("seed %d, %s", seed, situation).isLessThanOrEqualTo(125);
        assertThat(result.answered()).as("seed %d, %s", seed, situation).isGreaterThan(99);
    }

    @Test
    void undeclaredExceptions_leaveTheOtherCallsAlone() {
        Situation situation = draw(new Handlers(random.nextInt(80, 120), 1, 60), Key.MISSING, 0.65, 0.7);
        assertThat(run(situation, Application.guards(Contender.RESILIENT)).answered())
                .as("seed %d, %s", seed, situation)
                .isGreaterThan(95);
    }

    @Test
    void keysThatNeedSeveralRetries_keepThem() {
        Situation situation = draw(new Handlers(random.nextInt(50, 150), 1, 20), Key.LATE, 0.2, 0.5);
        assertThat(run(situation, Application.guards(Contender.RESILIENT)).answered())
                .as("seed %d, %s", seed, situation)
                .isEqualTo(100);
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "GOOD")
    void handlerAsInTheGuide_keepsUpWithAPlainTimeout(Key kind) {
        Situation situation =
                draw(new Handlers(random.nextInt(40, 80), 1, 30), kind, 0.05, kind == Key.MISSING ? 0.98 : 0.2);
        Result plain = run(situation, Application.guards(Contender.NONE));
        Result guarded = run(situation, Application::asInTheGuide);
        assertThat(guarded.answered()).as("seed %d, %s", seed, situation).isGreaterThan(plain.answered() - 5);
        assertThat(guarded.unrelated()).as("seed %d, %s", seed, situation).isGreaterThan(plain.unrelated() - 5);
    }

    @Test
    void batchAsInTheGuide_losesNoItem() {
        for (int most : new int[] {2, 20, 201}) {
            int workers = random.nextInt(1, most);
            int quota = random.nextBoolean() ? Health.AMPLE : 20 * workers + 200;
            Health health = new Health(0, Health.AMPLE, random.nextLong(SECOND, 40 * SECOND), quota);
            Situation situation = Situation.of(
                    "drawn", new Batch(workers, 40 * workers + 200), Key.MISSING, random.nextDouble(0.5), health);
            assertThat(run(situation, Application::asInTheGuide).answered())
                    .as("seed %d, %s", seed, situation)
                    .isEqualTo(100);
        }
    }

    private Situation draw(Handlers load, Key kind, double leastShare, double mostShare) {
        return Situation.of("drawn", load, kind, random.nextDouble(leastShare, mostShare), Health.FINE);
    }

    private Result run(Situation situation, Application.Guards guards) {
        return Application.run(situation, guards, seed);
    }
}
