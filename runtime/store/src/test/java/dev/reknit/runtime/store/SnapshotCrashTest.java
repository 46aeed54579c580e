package dev.reknit.runtime.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.testkit.crash.CrashSuite;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Crashes the writing of snapshots at each file operation. */
@Timeout(600)
@Tag("integration")
class SnapshotCrashTest {
    private static final boolean SLOW = Boolean.getBoolean("reknit.slow");

    @Test
    void crashAtEachOperation_leavesOnlyIntactSnapshots_includingTheAcknowledgedOne() {
        CrashSuite suite = CrashSuite.of(SnapshotScenario::new);
        CrashSuite.Report report =
                SLOW ? suite.seeds(0, 60).thorough().skipRepeatedStates().run() : suite.run();
        assertThat(report.operations()).isGreaterThan(30);
        assertThat(report.crashes()).isGreaterThan(1_000);
    }
}
