package dev.reknit.runtime.durable.commit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.testkit.crash.CrashSuite;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Atomic units, crashed at each operation on files. */
@Timeout(value = 60, unit = TimeUnit.MINUTES)
@Tag("integration")
class AtomicCrashTest {
    private static final boolean SLOW = Boolean.getBoolean("reknit.slow");

    /** Work goes on after each recovery, and is crashed now and then. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void crashAtEachOperation_leavesNoHalfOfAUnit(boolean severalStores) {
        CrashSuite suite = CrashSuite.of(() -> new AtomicScenario(severalStores));
        CrashSuite.Report report = SLOW
                ? suite.seeds(0, 12).secondCrashes(150).run()
                : suite.seeds(0, 2).operations(71).secondCrashes(5_000).run();
        assertThat(report.operations()).isGreaterThan(100);
    }

    /** After a crash in each operation of the work, every sixth of recovery; after the next operation, others. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anotherCrashDuringRecovery_leavesNothingInDoubt(boolean severalStores) {
        CrashSuite suite = CrashSuite.of(() -> new AtomicScenario(severalStores).recoveringFirst());
        CrashSuite.Report report = SLOW
                ? suite.secondCrashes(6).run()
                : suite.seeds(0, 1).operations(150).secondCrashes(16).run();
        assertThat(report.crashes()).as("with those in recovery").isGreaterThan(2 * report.faults());
    }
}
