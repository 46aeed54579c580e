package dev.reknit.costs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.SoftAssertions.assertSoftly;

import dev.reknit.costs.CostBuild.Cost;
import dev.reknit.launcher.SlowExcept;
import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Weaving a library changes the cost of a call, and not its result. */
@Tag("integration")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class WovenLibrariesTest {
    private static final int CALLS = Boolean.getBoolean("reknit.slow") ? 2_000 : 500;
    private static final long SEED = Long.getLong("reknit.seed", System.nanoTime());
    private static final String AGENT_OPTIONS = "=library=org.quartz,library=exchange.core2,library=org.jgrapht,"
            + "library=org.jsoup,library=com.google.common.collect,library=org.apache.commons.collections4,"
            + "library=org.eclipse.collections.impl.map";

    private LibraryBuild build;
    private Path woven;
    private List<String> twin;

    enum Way {
        BUILD,
        AGENT,
        /** The application is woven with its libraries, but their jars precede it on the class path. */
        JARS_FIRST
    }

    @BeforeAll
    void build(@TempDir Path folder) throws Exception {
        build = new LibraryBuild(folder, LibraryBuild.SUBJECTS);
        woven = build.weave(LibraryBuild.LIBRARIES);
        twin = build.runSubjects(build.classPath(build.unwoven), CALLS, SEED, /* isTwin= */ true);
    }

    @ParameterizedTest
    @EnumSource
    @SlowExcept(1)
    void seededCallsOfWhichAThirdFail_stateIsRolledBack_andEphemeralAndStaticObjectsAreNot(Way way) throws Exception {
        List<String> lines = switch (way) {
            case BUILD -> build.runSubjects(build.classPath(woven), CALLS, SEED, false);
            case JARS_FIRST ->
                build.runSubjects(build.classPath(Path.of("none")) + File.pathSeparator + woven, CALLS, SEED, false);
            case AGENT ->
                build.runSubjects(
                        build.classPath(build.unwoven),
                        CALLS,
                        SEED,
                        false,
                        "-javaagent:" + System.getProperty("reknit.costs.agent") + AGENT_OPTIONS);
        };

        assertThat(lines).hasSize(CALLS * LibraryBuild.SUBJECTS.size()).hasSameSizeAs(twin);
        assertSoftly(softly -> IntStream.range(0, LibraryBuild.SUBJECTS.size())
                .forEach(subject -> IntStream.range(subject * CALLS, (subject + 1) * CALLS)
                        .filter(i -> !lines.get(i).equals(twin.get(i)))
                        .findFirst()
                        .ifPresent(i -> softly.assertThat(lines.get(i))
                                .as("seed %d", SEED)
                                .isEqualTo(twin.get(i)))));
    }

    @Test
    void programOfTheGuide_printsItsOutput() throws Exception {
        assertThat(build.runGuide(woven))
                .contains(LibraryBuild.blockOfGuide("text").strip());
    }

    @Test
    void tenTimesTheEntries_aSmallChangeAndItsRollbackAllocateAtMostTwiceAsMuch() throws Exception {
        List<String> programs = LibraryBuild.WORKLOADS.stream()
                .flatMap(each -> Stream.of(each, "Declining$" + each))
                .toList();

        List<Cost> small = build.measure(woven, programs, 1_000, /* millis= */ 0);
        List<Cost> large = build.measure(woven, programs, 10_000, /* millis= */ 0);

        assertSoftly(softly -> IntStream.range(0, programs.size())
                .forEach(i -> softly.assertThat(large.get(i).bytes())
                        .as("bytes for a call of %s", programs.get(i))
                        .isLessThanOrEqualTo(2 * small.get(i).bytes())));
    }
}
