package dev.reknit.api.behaviour;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A release's structural tests do not run, but its properties, commands, defaults and limits are still checked. */
class StructuralTestsTest {
    private static final Path ROOT = Path.of("..");

    @TempDir
    Path current;

    @TempDir
    Path released;

    @Test
    void editedTests_areSelectedUnlessTheyAreStructural() throws IOException {
        write(current, "api/releases.txt", "1  1234567  4  yes\n");
        write(current, "api/differences.txt", "");
        String folder = "scenarios/house/src/test/java/dev/reknit/house/";
        for (String name : List.of("ArchitectureTest", "ApiBoundaryTest", "ExamplesTest")) {
            write(
                    released,
                    folder + name + ".java",
                    "package dev.reknit.house; class " + name + " { @Test void a() {} }");
        }

        new ReleaseTests(current, released, "1234567").select(true, false, Pattern.compile(""));

        assertThat(Files.readAllLines(released.resolve("selected.txt")))
                .containsExactly(folder + "ApiBoundaryTest.java", folder + "ExamplesTest.java");
        assertThat(Files.readAllLines(released.resolve("excluded.txt")))
                .containsExactly("dev/reknit/house/ArchitectureTest.java");
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            `joinTransactions`                          ; `join`  ; joinTransactions under Stores
            `verify                                     ; `audit  ; verify under Commands
            (`Atomic.rollBackFailedResult`.*?)`false`   ; $1`true`; with the default `false`
            (characters in a lock key.*?\\| )[0-9,]+    ; $11     ; characters in a lock key
            """)
    void changedEntry_isReported(String pattern, String replacement, String message) throws IOException {
        assertThat(lostBy(pattern, replacement)).singleElement().asString().contains(message);
    }

    @Test
    void addedCommand_isAccepted() throws IOException {
        assertThat(lostBy("\\| `verify", "| `audit` | new |\n$0")).isEmpty();
    }

    private List<String> lostBy(String pattern, String replacement) throws IOException {
        for (String page :
                List.of("docs/reference/properties.md", "docs/reference/cli.md", "docs/reference/limits.md")) {
            write(current, page, Files.readString(ROOT.resolve(page)).replaceAll(pattern, replacement));
        }
        return new ReferencePages(ROOT).lostIn(new ReferencePages(current));
    }

    private static void write(Path root, String path, String text) throws IOException {
        Files.createDirectories(root.resolve(path).getParent());
        Files.writeString(root.resolve(path), text);
    }
}
