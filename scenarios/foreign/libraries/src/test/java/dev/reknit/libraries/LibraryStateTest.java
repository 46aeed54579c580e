package dev.reknit.libraries;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.launcher.SlowExcept;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Library classes and everyday JDK types as state. The program compares each field with a reference model that never
 * fails.
 */
@Tag("integration")
class LibraryStateTest {
    @TempDir
    Path folder;

    @ParameterizedTest
    @EnumSource
    @SlowExcept(2)
    void failuresKillsAndShutdowns_leaveEveryTypeEqualToTheModel(Program.Way way) throws Exception {
        Program program = new Program(way, folder, "libraries", "dependency");

        assertThat(program.problems())
                .allMatch(each -> each.contains("inherits com.acme.Holdings.change")
                        || each.matches(".*org.shelves.*transient fields are state.*"));
        // By default, the agent takes one step before a kill and one after it.
        boolean full = way == Program.Way.BUILD || Boolean.getBoolean("reknit.slow");
        if (full) {
            assertThat(program.run("Libraries", "0", "3", "kill")).containsExactly("checked 3");
            assertThat(program.run("Libraries", "3", "6", "exit")).containsExactly("checked 6");
        } else {
            assertThat(program.run("Libraries", "0", "1", "kill")).containsExactly("checked 1");
        }
        String from = full ? "6" : "1";
        String to = full ? "8" : "2";
        assertThat(program.run("Libraries", from, to, "more"))
                .containsExactly(
                        "checked " + to,
                        "an unused library object is written 0 times",
                        "a view of a library's internals is rejected",
                        "an undeclared library class is rejected",
                        "a replaced object is rejected",
                        "a sentinel is rejected",
                        "1 loads, 0 counted; 0 loads, 1 counted");
    }

    @ParameterizedTest
    @EnumSource
    void treeOfJackson3_isRolledBackAndRecovered(Program.Way way) throws Exception {
        Program program = new Program(way, folder, "trees", "dependency");

        assertThat(program.problems()).isEmpty();
        assertThat(program.run("Trees", "0", "2", "kill")).containsExactly("checked 2");
        assertThat(program.run("Trees", "2", "4", "exit")).containsExactly("checked 4");
        assertThat(program.run("Trees", "4", "5", "exit")).containsExactly("checked 5");
    }

    @Test
    void transientHelpersOfLibraries_areInitializedUnderTheAgent() throws Exception {
        Program program = new Program(Program.Way.AGENT, folder, "transients", "dependency");

        assertThat(program.run("Transients")).containsExactly("1 true");
        assertThat(program.run("Transients")).containsExactly("2 false");
    }

    @Test
    void typesThatCannotWork_failTheBuildWithTheRemedy() throws Exception {
        List<String> problems = new Program(Program.Way.BUILD, folder, "rejected", "dependency").problems();
        List<String> errors =
                problems.stream().filter(each -> each.startsWith("ERROR")).toList();

        assertThat(errors).hasSize(3);
        assertThat(errors).anySatisfy(each -> assertThat(each).contains("org.shelves.Observed", "transient fields"));
        assertThat(problems)
                .filteredOn(each -> each.contains("com.acme.model.Address"))
                .singleElement()
                .asString()
                .startsWith("WARNING")
                .contains("set state = true");
        assertThat(errors).anySatisfy(each -> assertThat(each).contains("Cached.prices", "is a cache", "@Ephemeral"));
        assertThat(errors)
                .anySatisfy(each -> assertThat(each).contains("Threads.workers", "java.lang.Thread", "@Ephemeral"));
    }
}
