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

/**
 * {@link ReleaseTests} selects the tests of an earlier release that must run against the current build, and accepts
 * only the failures that {@code api/differences.txt} lists. Any other outcome is a <i>violation</i>.
 *
 * <p>Each test starts with two equal miniature checkouts: the current one, and that of the release 1234567.
 */
class ReleaseTestsTest {
    private static final String TESTS = "core/src/test/java/p/";

    @TempDir
    Path current;

    @TempDir
    Path released;

    @BeforeEach
    void writeTwoEqualCheckouts() throws IOException {
        for (Path root : List.of(current, released)) {
            write(root, "api/releases.txt", "abcdef0\n1234567\n");
            write(root, "api/differences.txt", "");
            write(root, "docs/page.md", "");
            write(root, "core/src/main/java/p/Supported.java", "");
            write(root, "core/src/main/java/p/Hidden.java", "");
            write(root, "core/src/test/resources/settings.properties", "");
            write(root, "core/src/test/resources/golden/sums.txt", "");
            write(root, TESTS + "Fixture.java", "package p; class Fixture { Hidden h; }");
            write(
                    root,
                    TESTS + "ApiTest.java",
                    "package p; class ApiTest { Supported s; Fixture f; String page = \"../docs/page.md\"; }");
            write(
                    root,
                    TESTS + "HiddenTest.java",
                    "package p; class HiddenTest { Hidden h; String s = \"/golden/\"; }");
            write(root, TESTS + "AbstractTest.java", "package p; abstract class AbstractTest {}");
        }
    }

    @Test
    void editedTestOfInternalTypes_isSelected() throws IOException {
        write(current, TESTS + "HiddenTest.java", "changed");
        assertThat(select(false)).containsExactly("p.HiddenTest");
        assertThat(released.resolve("excluded.txt")).hasContent("p/ApiTest.java");
    }

    @ParameterizedTest
    @ValueSource(strings = {TESTS + "ApiTest.java", TESTS + "Fixture.java", "docs/page.md"})
    void changedOrDeletedFile_selectsTheTestsThatUseIt(String path) throws IOException {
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
    void testThatLeavesCasesToTheSlowTier_isUnchanged() throws IOException {
        String path = TESTS + "SweepTest.java";
        String source = "package p;\n%sclass SweepTest { %s@ParameterizedTest void sweep(int size) {} }";
        write(released, path, source.formatted("", ""));
        write(current, path, source.formatted("import dev.reknit.launcher.SlowExcept;\n", "@SlowExcept({1, 3})\n"));
        assertThat(select(false)).isEmpty();
    }

    @Test
    void changedResource_selectsTheTestsThatNameIt() throws IOException {
        write(current, "core/src/test/resources/golden/sums.txt", "changed");
        assertThat(select(false)).containsExactly("p.HiddenTest");
    }

    @Test
    void changedClassThatATestLoadsBySimpleName_selectsOnlyThatTest() throws IOException {
        for (Path root : List.of(current, released)) {
            write(root, TESTS + "CasesTest.java", "package p; class CasesTest { String s = \"RetryCases\"; }");
        }
        write(released, TESTS + "cases/RetryCases.java", "package p.cases; class RetryCases {}");

        assertThat(select(false)).containsExactly("p.CasesTest");
    }

    @Test
    void changedResourceThatNoTestNames_selectsItsModule() throws IOException {
        write(current, "core/src/test/resources/settings.properties", "changed");
        assertThat(select(false)).containsExactly("p.ApiTest", "p.HiddenTest");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void slowTest_isSelectedOnlyInItsTier(boolean slow) throws IOException {
        accept("slow: a sweep\n  1234567 p.HiddenTest");
        tests().select(true, slow, Pattern.compile(""));
        assertThat(selected()).containsExactly(slow ? "p.HiddenTest" : "p.ApiTest");
    }

    @Test
    void uncompilableFixture_isReplacedByItsCurrentVersion() throws IOException {
        write(current, TESTS + "Fixture.java", "adapted");
        accept("internal: Hidden is gone\n  1234567 p.Fixture | class Hidden");
        assertThat(failToCompile("Fixture")).isEmpty();
        assertThat(selected()).containsExactly("p.ApiTest", "p.HiddenTest");
        assertThat(released.resolve(TESTS + "Fixture.java")).hasContent("adapted");
    }

    @Test
    void uncompilableFixtureWithoutSuccessor_isLeftOutWithItsTests() throws IOException {
        Files.delete(current.resolve(TESTS + "Fixture.java"));
        accept("internal: Hidden is gone\n  1234567 p.Fixture | class Hidden");
        assertThat(failToCompile("Fixture")).isEmpty();
        assertThat(selected()).containsExactly("p.HiddenTest");
        assertThat(released.resolve(TESTS + "Fixture.java")).doesNotExist();
    }

    @Test
    void entryOfAPackage_leavesOutOnlyTheFilesWithErrors() throws IOException {
        accept("internal: the package has moved\n  1234567 p.* | cannot find symbol");
        assertThat(failToCompile("HiddenTest")).isEmpty();
        assertThat(selected()).containsExactly("p.ApiTest");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "internal: Other is gone\n  1234567 p.HiddenTest | class Other"})
    void unlistedErrorOfTheCompiler_isAViolation(String entries) throws IOException {
        accept(entries);
        assertThat(failToCompile("HiddenTest"))
                .contains("p.HiddenTest does not compile: cannot find symbol symbol: class Hidden");
    }

    @Test
    void entryOfAFileThatCompiles_isAViolation() throws IOException {
        accept("internal: Hidden is gone\n  1234567 p.Fixture | class Hidden");
        assertThat(judge("")).singleElement().asString().endsWith("p.Fixture | class Hidden");
    }

    @ParameterizedTest
    @ValueSource(strings = {"p.ApiTest#adds", "p.ApiTest#adds[2]"})
    void listedFailure_isAccepted(String entry) throws IOException {
        accept("corrected: the sum was 3\n  abcdef0 1234567 " + entry + " | but was 4");
        assertThat(judge("<failure>expected 3 but\n  was 4</failure>")).isEmpty();
    }

    @Test
    void listedRace_mayPassOrFail_butOnlyAsListed() throws IOException {
        accept("race: the test does not wait\n  1234567 p.ApiTest#adds | was 4");
        assertThat(judge("")).isEmpty();
        assertThat(judge("<failure>was 4</failure>")).isEmpty();
        assertThat(judge("<failure>was 5</failure>")).containsExactly("p.ApiTest#adds[2] fails: was 5");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "abcdef0 p.ApiTest#adds | 4",
                "1234567 p.ApiTest#adds[1] | 4",
                "1234567 p.ApiTest#adds | 5",
                "1234567 p.ApiTest#adds | ApiTest.java"
            })
    void entryOfAnotherReleaseCaseOrReason_acceptsNoFailure(String entry) throws IOException {
        accept("corrected: the sum was 3\n  " + entry);
        assertThat(judge("<error>4\n\tat p.ApiTest.adds(ApiTest.java:5)</error>"))
                .contains("p.ApiTest#adds[2] fails: 4");
    }

    @ParameterizedTest
    @ValueSource(strings = {"p.ApiTest#adds", "p.ApiTest#subtracts"})
    void entryWithoutFailure_isAViolation(String entry) throws IOException {
        accept("wording: sum\n  1234567 " + entry + " | 4");
        assertThat(judge("")).singleElement().asString().startsWith(entry + " does not fail");
    }

    @Test
    void runThatIsCutShort_isAViolation() throws IOException {
        select(true);
        report("");
        assertThat(tests().judge()).containsExactly("p.HiddenTest has not run.");
    }

    @Test
    void skippedClass_isAViolation() throws IOException {
        assertThat(judge("<skipped/>")).containsExactly("p.ApiTest has not run.");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "  1234567 p.ApiTest#adds | 4",
                "better: sum",
                "wording: sum\n  1234567 p.ApiTest#adds",
                "wording: sum\n  1234567 p.MissingTest#adds | 4",
                "break: sums need an option\n  1234567 p.ApiTest#adds | 4"
            })
    void incompleteEntryOrNewBreak_isRejected(String text) throws IOException {
        accept(text);
        assertThatIOException().isThrownBy(() -> select(true)).withMessageContaining("differences.txt");
    }

    private ReleaseTests tests() throws IOException {
        return new ReleaseTests(current, released, "1234567");
    }

    private void accept(String entries) throws IOException {
        write(current, "api/differences.txt", entries);
    }

    private List<String> select(boolean alsoUnchanged) throws IOException {
        tests().select(alsoUnchanged, false, Pattern.compile(""));
        return selected();
    }

    private List<String> selected() throws IOException {
        return Files.readAllLines(released.resolve("selected.txt")).stream()
                .map(JavaSource::typeOf)
                .toList();
    }

    /** Simulates an error of the compiler in a released file, and returns the violations. */
    private List<String> failToCompile(String name) throws IOException {
        select(true);
        Path file = released.toRealPath().resolve(TESTS + name + ".java");
        write(
                current,
                "log",
                "[ERROR] " + file + ":[1,2] cannot find symbol\n  symbol:   class Hidden\n[INFO] 1 error");
        return tests().dropUncompilable(current.resolve("log"));
    }

    /**
     * Simulates a run of {@code ApiTest} whose only case has the given XML as its outcome, and returns the violations.
     */
    private List<String> judge(String outcome) throws IOException {
        tests().select(true, false, Pattern.compile("ApiTest"));
        report(outcome);
        return tests().judge();
    }

    private void report(String outcome) throws IOException {
        write(
                released,
                "core/target/surefire-reports/TEST-p.ApiTest-smoke.xml",
                "<testsuite><testcase classname='p.ApiTest(smoke)' name='adds(int[], long)[2]'>" + outcome
                        + "</testcase></testsuite>");
    }

    private static void write(Path root, String path, String text) throws IOException {
        Files.createDirectories(root.resolve(path).getParent());
        Files.writeString(root.resolve(path), text);
    }
}
