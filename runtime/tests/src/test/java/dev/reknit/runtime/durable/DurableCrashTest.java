package dev.reknit.runtime.durable;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.JournalMode;
import dev.reknit.testkit.crash.CrashSuite;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Crashes durable objects at each file operation. */
@Timeout(value = 60, unit = TimeUnit.MINUTES)
@Tag("integration")
class DurableCrashTest {
    private static final boolean SLOW = Boolean.getBoolean("reknit.slow");

    @ParameterizedTest
    @EnumSource(names = {"EFFECTS", "CALLS"})
    void crashAtEachOperation_keepsAPrefixWithEverythingAcknowledged(JournalMode mode) {
        CrashSuite suite = CrashSuite.of(() -> new DurableScenario(mode));
        CrashSuite.Report report = SLOW
                ? suite.seeds(0, 12).run()
                : suite.seeds(0, 3).operations(53).secondCrashes(900).run();
        assertThat(report.operations()).isGreaterThan(100);
    }
}
