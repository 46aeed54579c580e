package dev.reknit.runtime.durable.commit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.launcher.SlowExcept;
import dev.reknit.testkit.crash.CrashSuite;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Crashes transactions at each file operation. */
@Timeout(value = 60, unit = TimeUnit.MINUTES)
@Tag("integration")
class AtomicCrashTest {
    private static final boolean SLOW = Boolean.getBoolean("reknit.slow");

    /** The workload continues after each recovery, and occasionally crashes again. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @SlowExcept({1, 2})
    void crashAtEachOperation_leavesNoPartialTransaction(boolean severalStores) {
        CrashSuite suite = CrashSuite.of(() -> new AtomicScenario(severalStores));
        CrashSuite.Report report = SLOW
                ? suite.seeds(0, 12).secondCrashes(150).skipRepeatedStates().run()
                : suite.seeds(0, 2).operations(71).secondCrashes(5_000).run();
        assertThat(report.operations()).isGreaterThan(100);
    }

    /**
     * After a crash at each operation of the workload, crashes every sixth operation of recovery, with a rotating
     * offset.
     */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @SlowExcept({1, 2})
    void anotherCrashDuringRecovery_leavesNothingInDoubt(boolean severalStores) {
        CrashSuite suite = CrashSuite.of(() -> new AtomicScenario(severalStores).recoveringFirst());
        CrashSuite.Report report = SLOW
                ? suite.secondCrashes(6).skipRepeatedStates().run()
                : suite.seeds(0, 1).operations(150).secondCrashes(16).run();
        assertThat(report.crashes()).as("with those in recovery").isGreaterThan(2 * report.faults());
    }
}
