package dev.reknit.runtime.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.testkit.crash.CrashSuite;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Crashes a whole store at each file operation. */
@Timeout(value = 60, unit = TimeUnit.MINUTES)
@Tag("integration")
class StoreCrashTest {
    private static final boolean SLOW = Boolean.getBoolean("reknit.slow");

    @Test
    @Tag("smoke")
    void crashAtEachOperation_keepsAcknowledgedRecords() {
        run(CrashSuite.of(StoreScenario::plain));
    }

    @Test
    void crashAtEachOperationWithEncryptionAndANewKey_keepsAcknowledgedRecords() {
        run(CrashSuite.of(StoreScenario::encrypted));
    }

    private static void run(CrashSuite suite) {
        CrashSuite.Report report = SLOW
                ? suite.seeds(0, 12).secondCrashes(2).run()
                : suite.operations(6).secondCrashes(6).run();
        assertThat(report.operations()).isGreaterThan(80);
        assertThat(report.crashes()).isGreaterThan(300);
    }
}
