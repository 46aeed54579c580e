package dev.reknit.runtime.durable;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.JournalMode;
import dev.reknit.launcher.SlowExcept;
import dev.reknit.testkit.crash.CrashSuite;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Crashes durable objects at each file operation. */
@Timeout(value = 45, unit = TimeUnit.MINUTES)
@Tag("integration")
class DurableCrashTest {
    private static final boolean SLOW = Boolean.getBoolean("reknit.slow");
    private static final int SLOW_SEEDS = 12;

    /** The full sweep has a case for each seed. Together, they crash each disk state of each recovery once. */
    static Stream<Arguments> sweeps() {
        return Stream.of(JournalMode.EFFECTS, JournalMode.CALLS)
                .flatMap(mode -> IntStream.range(0, SLOW ? SLOW_SEEDS : 1).mapToObj(seed -> Arguments.of(mode, seed)));
    }

    @ParameterizedTest
    @MethodSource("sweeps")
    @SlowExcept({1, 2})
    void crashAtEachOperation_keepsAPrefixWithEverythingAcknowledged(JournalMode mode, int seed) {
        CrashSuite suite = CrashSuite.of(() -> new DurableScenario(mode));
        CrashSuite.Report report = SLOW
                ? suite.seeds(seed, 1)
                        .secondCrashes(SLOW_SEEDS)
                        .skipRepeatedStates()
                        .run()
                : suite.seeds(seed, 3).operations(53).secondCrashes(900).run();
        assertThat(report.operations()).isGreaterThan(100);
    }
}
