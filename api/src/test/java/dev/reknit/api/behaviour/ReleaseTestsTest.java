package dev.reknit.api.behaviour;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReleaseTestsTest {
    private static final String TESTS = "core/src/test/java/p/";

    @TempDir
    Path current;

    @TempDir
    Path released;

    @BeforeEach
    void writeTwoEqualCheckouts() throws IOException {
        for (Path root : List.of(current, released)) {
            write(root, "api/types.txt", "api p.Supported");
            write(root, "api/differences.txt", "");
            write(root, "docs/page.md", "");
            write(root, "core/src/main/java/p/Supported.java", "");
            write(root, "core/src/main/java/p/Hidden.java", "");
            write(root, "core/src/test/resources/settings.properties", "");
            write(root, TESTS + "Fixture.java", "package p; class Fixture { Hidden h; }");
            write(
                    root,
                    TESTS + "ApiTest.java",
                    "package p; class ApiTest { Supported s; Fixture f; String page = \"../docs/page.md\"; }");
            write(root, TESTS + "HiddenTest.java", "package p; class HiddenTest { Hidden h; }");
            write(
                    root,
                    TESTS + "CommandTest.java",
                    "package p; class CommandTest { Hidden h; dev.reknit.cli.Reknit r; }");
        }
    }

    @Test
    void testOfInternalTypes_isDeletedUnlessItRunsTheCommandLine() throws IOException {
        assertThat(select(true)).containsExactly("p.ApiTest", "p.CommandTest");
        assertThat(released.resolve(TESTS + "HiddenTest.java")).doesNotExist();
        assertThat(released.resolve(TESTS + "Fixture.java")).exists();
    }

    @ParameterizedTest
    @ValueSource(strings = {TESTS + "ApiTest.java", TESTS + "Fixture.java", "docs/page.md"})
    void changedOrDeletedFile_selectsTheTestsThatUseIt(String path) throws IOException {
        assertThat(select(false)).isEmpty();
        write(current, path, "changed");
        assertThat(select(false)).containsExactly("p.ApiTest");
        Files.delete(current.resolve(path));
        assertThat(select(false)).containsExactly("p.ApiTest");
    }

    @Test
    void testInAnotherTier_isUnchanged() throws IOException {
        String path = TESTS + "ApiTest.java";
        write(current, path, Files.readString(released.resolve(path)).replace("class", "@Tag(\"integration\")\nclass"));
        assertThat(select(false)).isEmpty();
    }

    @Test
    void changedResource_selectsItsModule() throws IOException {
        write(current, "core/src/test/resources/settings.properties", "changed");
        assertThat(select(false)).containsExactly("p.ApiTest", "p.CommandTest");
    }

    @Test
    void uncompilableFixture_isReplacedByItsCurrentVersion() throws IOException {
        write(current, TESTS + "Fixture.java", "adapted");
        accept("internal: Hidden is gone\n  1234567 p.Fixture\n  1234567 p.CommandTest");
        assertThat(select(true)).containsExactly("p.ApiTest");
        assertThat(released.resolve(TESTS + "Fixture.java")).hasContent("adapted");
    }

    @Test
    void uncompilableFixtureWithoutSuccessor_isLeftOutWithItsTests() throws IOException {
        Files.delete(current.resolve(TESTS + "Fixture.java"));
        accept("internal: Hidden is gone\n  1234567 p.Fixture");
        assertThat(select(true)).containsExactly("p.CommandTest");
        assertThat(released.resolve(TESTS + "Fixture.java")).doesNotExist();
    }

    @ParameterizedTest
    @ValueSource(strings = {"p.ApiTest#adds", "p.ApiTest#adds[2]"})
    void listedFailure_isAccepted(String entry) throws IOException {
        accept("corrected: the sum was 3\n  abcdef0 1234567 " + entry);
        assertThat(judge("<failure>4</failure>")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"abcdef0 p.ApiTest#adds", "1234567 p.ApiTest#adds[1]"})
    void entryOfAnotherReleaseOrCase_acceptsNoFailure(String entry) throws IOException {
        accept("corrected: the sum was 3\n  " + entry);
        assertThat(judge("<error>4</error>")).contains("p.ApiTest#adds[2] fails: 4");
    }

    @Test
    void entryWithoutFailure_isAViolation() throws IOException {
        accept("wording: sum\n  1234567 p.ApiTest#adds");
        assertThat(judge("")).singleElement().asString().startsWith("p.ApiTest#adds does not fail");
    }

    @Test
    void entryThatHasNotRun_isAViolationUnlessTheRunWasStopped() throws IOException {
        accept("wording: sum\n  1234567 p.ApiTest#subtracts");
        assertThat(judge("")).hasSize(1);
        assertThat(new ReleaseTests(current, released, "1234567").judge(false)).isEmpty();
    }

    @Test
    void runWithoutCases_isAViolation() throws IOException {
        assertThat(judge("<skipped/>")).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"  1234567 p.ApiTest#adds", "better: sum", "wording: sum\n  1234567 p.MissingTest#adds"})
    void entryWithoutReasonOrTest_isRejected(String text) throws IOException {
        accept(text);
        assertThatIOException().isThrownBy(() -> select(true)).withMessageContaining("differences.txt");
    }

    private void accept(String entries) throws IOException {
        write(current, "api/differences.txt", entries);
    }

    private List<String> select(boolean alsoUnchanged) throws IOException {
        new ReleaseTests(current, released, "1234567").select(alsoUnchanged, Pattern.compile(""));
        return Files.readAllLines(released.resolve("selected.txt"));
    }

    private List<String> judge(String outcome) throws IOException {
        select(true);
        write(
                released,
                "core/target/surefire-reports/TEST-p.ApiTest-smoke.xml",
                "<testsuite><testcase classname='p.ApiTest(smoke)' name='adds(int[], long)[2]'>" + outcome
                        + "</testcase></testsuite>");
        return new ReleaseTests(current, released, "1234567").judge(true);
    }

    private static void write(Path root, String path, String text) throws IOException {
        Files.createDirectories(root.resolve(path).getParent());
        Files.writeString(root.resolve(path), text);
    }
}
