package dev.reknit.programs;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Random programs with subclasses of collections, declared constants and entities as keys. */
@Tag("integration")
@Timeout(value = 60, unit = TimeUnit.MINUTES)
class LendingProgramsTest {
    private static final String LENDING = "everyday.Lending";
    private static final boolean SLOW = Boolean.getBoolean("reknit.slow");
    private static final int PROGRAMS = Integer.getInteger("programs", SLOW ? 50 : 4);

    static Stream<Named<Version>> versions() {
        return Stream.of(
                Named.of("effects", lending(Version.OF_THIS_BUILD)),
                Named.of("strict verification", lending(Version.VERIFIED)),
                Named.of("calls", lending(Version.LOGGING_CALLS)),
                Named.of("alternating", lending(Version.ALTERNATING)));
    }

    private static Version lending(Version of) {
        return new Version(
                of.plain().running(LENDING),
                of.woven().running(LENDING),
                of.next().running(LENDING),
                of.isVerified());
    }

    private static Plan plan(long seed, Classes plain) {
        return Plan.of(new Random(seed), plain.everyday(), List.of(0));
    }

    @ParameterizedTest
    @MethodSource("versions")
    void programsThatCrash_recoverAcknowledgedChanges(Version version) throws InterruptedException {
        Seeds.forEach(PROGRAMS, seed -> {
            Plan plan = plan(seed, version.plain());
            try {
                Trial.run(version, plan);
            } catch (Throwable failure) {
                throw new AssertionError(Shrink.report(version, seed, plan, failure), failure);
            }
        });
    }

    @Test
    void killedProcesses_recoverAcknowledgedChanges(@TempDir Path folder) throws InterruptedException {
        Classes plain = Version.OF_THIS_BUILD.plain().running(LENDING);
        Seeds.forEach(Integer.getInteger("kills", SLOW ? 5 : 1), seed -> {
            Plan plan = plan(seed, plain);
            try {
                KilledTrial.run(plain, plan, Files.createDirectory(folder.resolve("" + seed)), seed);
            } catch (AssertionError wrong) {
                throw new AssertionError(
                        "Seed " + seed + "\n" + plan.text(plain.everyday()) + wrong.getMessage(), wrong);
            }
        });
    }
}
