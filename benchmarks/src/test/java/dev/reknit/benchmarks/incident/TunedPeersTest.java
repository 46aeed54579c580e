package dev.reknit.benchmarks.incident;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.benchmarks.incident.Situation.Batch;
import dev.reknit.benchmarks.incident.Situation.Handlers;
import dev.reknit.benchmarks.incident.Situation.Health;
import dev.reknit.benchmarks.incident.Situation.Key;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Where {@code @Resilient} is set for the application, so are the tuned peers. */
@Tag("integration")
class TunedPeersTest {
    @ParameterizedTest
    @EnumSource(names = {"RESILIENCE4J_TUNED", "FAILSAFE_TUNED", "NETFLIX_TUNED"})
    void batch_outlastsAnOutage(Contender peer) {
        Health down = new Health(0, Health.AMPLE, 30 * EventLoop.SECOND, Health.AMPLE);
        assertAnswersAll(peer, Situation.of("outage", new Batch(32, 1_000), Key.GOOD, 0, down));
    }

    @ParameterizedTest
    @EnumSource(names = {"RESILIENCE4J_TUNED", "FAILSAFE_TUNED"})
    void handler_keepsThreadsForGoodKeys(Contender peer) {
        assertAnswersAll(peer, Situation.of("hangs", new Handlers(100, 1, 30), Key.HUNG, 0.12, Health.FINE));
        assertAnswersAll(peer, Situation.of("quota", new Handlers(100, 1, 30), Key.THROTTLED, 0.12, Health.FINE));
    }

    private static void assertAnswersAll(Contender peer, Situation situation) {
        assertThat(Application.run(situation, Application.guards(peer), 1).answered())
                .isEqualTo(100);
    }
}
