package dev.reknit.programs;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Random programs in processes that are killed. Each process uses another Java version or weaving mode than the
 * previous one.
 */
@Timeout(value = 60, unit = TimeUnit.MINUTES)
class KilledProgramsTest {
    private static final int PROGRAMS = Boolean.getBoolean("reknit.slow") ? 500 : 1;

    @TempDir
    Path folder;

    @Test
    void killedProcesses_recoverAcknowledgedChanges() throws InterruptedException {
        Program program = Version.OF_THIS_BUILD.plain().everyday();
        Seeds.forEach(PROGRAMS, seed -> {
            Plan plan = Plan.of(seed, program);
            try {
                KilledTrial.run(plan, Files.createDirectory(folder.resolve("" + seed)), seed);
            } catch (AssertionError wrong) {
                throw new AssertionError("Seed " + seed + "\n" + plan.text(program) + wrong.getMessage(), wrong);
            }
        });
    }
}
