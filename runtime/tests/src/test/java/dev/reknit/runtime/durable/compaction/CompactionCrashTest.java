package dev.reknit.runtime.durable.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.testkit.crash.CrashSuite;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Compaction under random operations and crashes. */
@Timeout(value = 45, unit = TimeUnit.MINUTES)
@Tag("integration")
class CompactionCrashTest {
    private static final boolean SLOW = Boolean.getBoolean("reknit.slow");

    static LongStream seeds() {
        return SLOW ? LongStream.range(0, 300) : LongStream.of(0, 4, 11);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void randomHistory_matchesTheModel(long seed) {
        SimulatedDisk disk = new SimulatedDisk();
        CompactionScenario scenario = new CompactionScenario(seed, 1 + (int) (seed % 12) * 3, 40);
        for (int round = 0; round < 3; round++) {
            scenario.work(disk.open());
            disk.crash(seed);
            scenario.workUntilKilled(disk.open());
            disk.crash(seed + round);
        }
        scenario.recover(disk.open());
    }

    @Test
    void crashAtEachOperation_losesNothing() {
        CrashSuite suite = CrashSuite.of(() -> new CompactionScenario(1, 6, 25));
        CrashSuite.Report report = SLOW
                ? suite.secondCrashes(100).skipRepeatedStates().run()
                : suite.seeds(0, 3).operations(83).secondCrashes(900).run();
        assertThat(report.operations()).isGreaterThan(100);
    }
}
