package dev.reknit.programs;

import dev.reknit.launcher.SlowExcept;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Random programs in processes that are killed. Each process uses another Java version or weaving mode than the
 * previous one.
 */
@Timeout(value = 45, unit = TimeUnit.MINUTES)
class KilledProgramsTest {
    private static final boolean SLOW = Boolean.getBoolean("reknit.slow");

    /** The 125 programs of the slow run are split, so that the shares of a run can divide them. */
    private static final int PARTS = SLOW ? 5 : 1;

    private static final int PROGRAMS_PER_PART = SLOW ? 25 : 1;

    @TempDir
    Path folder;

    static IntStream parts() {
        return IntStream.range(0, PARTS);
    }

    @ParameterizedTest
    @MethodSource("parts")
    @SlowExcept(1)
    void killedProcesses_recoverAcknowledgedChanges(int part) throws InterruptedException {
        Program program = Version.OF_THIS_BUILD.plain().everyday();
        Seeds.forEach(PROGRAMS_PER_PART, seedInPart -> {
            long seed = seedInPart + (long) part * PROGRAMS_PER_PART;
            Plan plan = Plan.of(seed, program);
            try {
                KilledTrial.run(plan, Files.createDirectory(folder.resolve("" + seed)), seed);
            } catch (AssertionError wrong) {
                throw new AssertionError("Seed " + seed + "\n" + plan.text(program) + wrong.getMessage(), wrong);
            }
        });
    }
}
