package dev.reknit.runtime.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.testkit.crash.CrashSuite;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Crashes the journal at each file operation. */
@Timeout(value = 60, unit = TimeUnit.MINUTES)
@Tag("integration")
class LogCrashTest {
    private static final boolean SLOW = Boolean.getBoolean("reknit.slow");

    @Test
    void crashAtEachOperation_keepsAPrefixWithEverythingAcknowledged() {
        CrashSuite suite = CrashSuite.of(LogScenario.Long::new);
        CrashSuite.Report report = SLOW
                ? suite.seeds(0, 12).thorough().skipRepeatedStates().run()
                : suite.operations(3).secondCrashes(8).run();
        assertThat(report.operations()).isGreaterThan(50);
        assertThat(report.crashes()).isGreaterThan(SLOW ? 2_000 : 300);
    }

    @Test
    void crashAtEachOperationWithWordSizedSectors_keepsAcknowledgedRecords() {
        CrashSuite suite = CrashSuite.of(LogScenario.Long::new).sector(8);
        CrashSuite.Report report = SLOW
                ? suite.seeds(0, 12).thorough().skipRepeatedStates().run()
                : suite.seeds(3, 2).secondCrashes(24).run();
        assertThat(report.operations()).isGreaterThan(50);
    }

    @Test
    void anyCrashWithinABatch_keepsAcknowledgedRecords() {
        CrashSuite suite = CrashSuite.of(LogScenario.Short::new).sector(64);
        CrashSuite.Report report = SLOW
                ? suite.seeds(0, 120).thorough().skipRepeatedStates().run()
                : suite.seeds(0, 4).run();
        assertThat(report.crashes()).isGreaterThan(SLOW ? 500 : 150);
    }
}
