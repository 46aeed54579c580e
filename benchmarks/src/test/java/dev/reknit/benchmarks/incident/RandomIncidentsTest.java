package dev.reknit.benchmarks.incident;

import static dev.reknit.benchmarks.incident.EventLoop.MILLISECOND;
import static dev.reknit.benchmarks.incident.EventLoop.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.benchmarks.incident.Incident.Kind;
import dev.reknit.benchmarks.incident.Incident.Traffic;
import dev.reknit.launcher.SlowExcept;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The policies keep their results in simulated incidents of a server, with random parameters and in virtual time. A
 * <i>contender</i> is the configuration that guards the client. {@code answered()} is the percentage of calls that got
 * an answer, and {@code load()} the number of requests that the server received for 100 calls.
 */
@Tag("integration")
class RandomIncidentsTest {
    private static final int DRAWS = Boolean.getBoolean("reknit.slow") ? 8 : 2;

    private final long seed = Long.getLong("reknit.seed", System.nanoTime());
    private final SplittableRandom random = new SplittableRandom(seed);

    @ParameterizedTest
    @EnumSource
    @SlowExcept(1)
    void resilient_getsMostOfThePossibleAnswers(Kind kind) {
        for (int i = 0; i < DRAWS; i++) {
            Incident incident = draw(kind, i % 2 == 1);
            Outcomes outcomes = run(incident, Contender.RESILIENT);
            assertThat(outcomes.answered())
                    .as("seed %d, %s", seed, incident)
                    .isGreaterThan(0.85 * incident.possible())
                    .isGreaterThan(run(incident, Contender.NONE).answered() - 5);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"BURSTS", "MIXED", "SLOWER"})
    void healthyServer_resilientNeitherRejectsNorDelays(Kind kind) {
        Incident incident = draw(kind, false);
        assertThat(run(incident, Contender.RESILIENT).answersBySecond())
                .as("seed %d, %s", seed, incident)
                .isEqualTo(run(incident, Contender.NONE).answersBySecond());
    }

    @ParameterizedTest
    @EnumSource(names = {"FAILURES", "OVERLOAD"})
    void defaultRetryAndBreaker_missTheSameBound(Kind kind) {
        Incident incident = draw(kind, false);
        assertThat(run(incident, Contender.RETRY_BREAKER).answered())
                .as("seed %d, %s", seed, incident)
                .isLessThan(0.85 * incident.possible());
    }

    @Test
    void overloadFromTheFirstCall_adaptiveBulkheadFindsTheCapacity() {
        Incident incident = new Incident("overload", Kind.OVERLOAD, 2, 0, 40 * SECOND, Traffic.of(200, 10));
        assertThat(run(incident, Contender.ADAPTIVE).answered())
                .as("seed %d", seed)
                .isGreaterThan(40);
    }

    @Test
    void slowServerWithRareFastAnswers_limitRecoversAfterAHang() {
        Incident incident = new Incident("slow", Kind.SLOWER, 5, 0, 40 * SECOND, Traffic.of(200, 1));
        AtomicInteger requests = new AtomicInteger();
        Outcomes outcomes = Trial.inVirtualTime(
                incident,
                client -> {
                    Endpoint server = () -> client.loop().nanoTime() < 2 * SECOND
                            ? new CompletableFuture<>()
                            : requests.getAndIncrement() % 50 == 0
                                    ? CompletableFuture.completedFuture("cached")
                                    : client.server().send();
                    return Contender.RESILIENT.guard(
                            new Client("client", server, client.timeoutNanos(), client.loop()));
                },
                seed);
        assertThat(outcomes.answered()).as("seed %d", seed).isGreaterThan(75);
    }

    @Test
    void deadServer_isSpared() {
        Incident incident = new Incident("outage", Kind.FAILURES, 1, SECOND, 20 * SECOND, Traffic.of(200, 1));
        assertThat(run(incident, Contender.RESILIENT).load())
                .as("seed %d", seed)
                .isLessThan(5);
    }

    @Test
    void everyContender_recoversFromAnOutageInVirtualTime() {
        Incident incident = new Incident("outage", Kind.FAILURES, 1, 0, 100 * SECOND, Traffic.of(2, 1));
        for (Contender each : Contender.values()) {
            assertThat(run(incident, each).answered())
                    .as("seed %d, %s", seed, each)
                    .isBetween(50.0, 85.0);
        }
    }

    private Outcomes run(Incident incident, Contender contender) {
        return Trial.inVirtualTime(incident, contender::guard, seed);
    }

    /** Draws an incident. If it is temporary, failures and hangs affect every request. */
    private Incident draw(Kind kind, boolean temporary) {
        long service = random.nextLong(20, 80) * MILLISECOND;
        long counted = 60 * SECOND;
        Traffic traffic = new Traffic(
                random.nextInt(60, 150), random.nextInt(1, 4), service, service * random.nextInt(10, 20), counted);
        double severity = switch (kind) {
            case BURSTS -> random.nextInt(1_000, 1_500);
            case MIXED, SLOWER -> random.nextDouble(2, 6);
            case FAILURES -> temporary ? 1 : random.nextDouble(0.3, 0.6);
            case HANGS -> temporary ? 1 : random.nextDouble(0.02, 0.4);
            case STALL -> 1;
            case OVERLOAD, SHEDDING -> random.nextDouble(1.2, 2.5);
        };
        long duration = temporary || kind == Kind.STALL ? random.nextLong(SECOND, counted / 2) : counted;
        return new Incident("drawn", kind, severity, random.nextInt(3) * SECOND, duration, traffic);
    }
}
