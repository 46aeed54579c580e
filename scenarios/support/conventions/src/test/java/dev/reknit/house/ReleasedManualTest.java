package dev.reknit.house;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.reknit.house.House.Source;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The manual of the last release holds for this build, except for the breaks that have an upgrade step. */
@Tag("integration")
class ReleasedManualTest {
    private static final String EXAMPLES = """
            ```java
            import dev.reknit.*;

            class Uncompiled { @Retry(noSuchAttribute = 1) void call() {} }
            ```
            ```java
            class Dependent extends Uncompiled {}
            ```
            ```java
            interface First {}
            class Unwoven { @Retry(maxRetries = -7) void call() {} }
            ```
            ```java
            public class Wrong { public static void main(String[] arguments) { System.out.println("new"); } }
            ```
            ```text
            old
            ```
            ```java
            public class Right { public static void main(String[] arguments) { System.out.println("old"); } }
            ```
            ```text
            old
            ```
            ```java
            class FailingTest { @org.junit.jupiter.api.Test void fails() { throw new AssertionError("red"); } }
            ```
            ```rules
            no rule
            ```
            """;

    @TempDir
    Path folder;

    @Test
    void lastManual_isBrokenExactlyWhereTheUpgradeGuideSays() throws Exception {
        List<String> releases = Files.readAllLines(House.root().resolve("api/releases.txt"));
        String[] last = releases.get(releases.size() - 1).split(" +", -1);
        Optional<ReleasedManual> released = ReleasedManual.of(last[1]);
        assumeTrue(released.isPresent(), "the Git history does not have " + last[1]);
        assertThat(released.get().pages()).map(Source::path).contains("README.md", "docs/reference/properties.md");

        Map<String, String> broken = released.get()
                .brokenItems(
                        House.sources(".md").stream().filter(Examples::areOn).toList(), folder);

        String guide = Files.readString(House.root().resolve("CHANGELOG.md"));
        assertThat(new UpgradeSteps(guide, "0.1.0-M" + last[0]).differences(broken))
                .isEmpty();
    }

    @Test
    void examples_failInEachStep_andHideNoOther() throws Exception {
        Map<String, String> broken = manual("docs/a.md", EXAMPLES).brokenItems(List.of(), folder);

        assertThat(broken)
                .containsOnlyKeys(
                        "example docs/a.md Uncompiled",
                        "example docs/a.md First",
                        "example docs/a.md FailingTest",
                        "example docs/a.md Wrong",
                        "example docs/a.md rules");
        assertThat(String.join("\n", broken.values()))
                .contains("noSuchAttribute", "maxRetries = -7", "AssertionError: red", "printed:\nnew");
    }

    @Test
    void examplesOfTheCurrentManual_doNotRunTwice() throws Exception {
        List<Source> current =
                manual("docs/moved.md", "Other words.\n" + EXAMPLES).pages();

        assertThat(manual("docs/a.md", EXAMPLES).brokenItems(current, folder))
                .containsOnlyKeys("example docs/a.md rules");
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void lostNames_changedDefaults_andLowerLimits_areBroken() throws Exception {
        assertThat(reference("`a` (`b`)", "`ON`", "1,000")
                        .brokenItems(reference("`a`", "`OFF`", "999").pages(), folder))
                .containsOnlyKeys("property ship.b", "command b", "default Atomic.mode", "limit keys");
        assertThat(reference("`a`", "`ON`", "999")
                        .brokenItems(reference("`a`, `b`", "`ON`", "1,000").pages(), folder))
                .isEmpty();
    }

    @Test
    void listOfBreaks_isCheckedInBothDirections() {
        UpgradeSteps steps = new UpgradeSteps("""
                ## From M2
                | users of a | an error | Write b. <!-- breaks property a --> <!-- breaks api A.b() --> |
                | users of c | an error | Write d. <!-- breaks command c --> |
                | users of e | an error | <!-- breaks api E --> |
                <!-- breaks property f -->
                ## From M1
                | users of g | an error | Write h. <!-- breaks property g --> |
                """, "M2");

        assertThat(steps.differences(Map.of("property a", "lost", "property x", "lost")))
                .containsExactly(
                        "api E is not in a row with a step under \"From M2\"",
                        "property f is not in a row with a step under \"From M2\"",
                        "property g is not in a row with a step under \"From M2\"",
                        "restore it, or add <!-- breaks property x --> to its upgrade step: lost",
                        "command c is listed, but is not broken");
    }

    private static ReleasedManual manual(String path, String text) {
        return new ReleasedManual(List.of(new Source(path, text.lines().toList())));
    }

    private static ReleasedManual reference(String names, String mode, String limit) {
        return new ReleasedManual(List.of(
                new Source(
                        "docs/reference/properties.md",
                        List.of(
                                "## Log shipping",
                                "| " + names + " | duration |",
                                "## Attributes of the state annotations",
                                "| `Atomic.mode` | method | " + mode + " |")),
                new Source("docs/reference/cli.md", List.of("## Commands", "| " + names + " | purpose |")),
                new Source("docs/reference/limits.md", List.of("| keys | " + limit + " |"))));
    }
}
