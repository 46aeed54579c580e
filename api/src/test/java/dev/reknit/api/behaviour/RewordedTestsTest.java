package dev.reknit.api.behaviour;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatNoException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The released form of a test runs again if the test was edited. A changed comment or a renamed test method does not
 * count as an edit, but a test that {@code api/differences.txt} lists as a race must keep its name.
 */
class RewordedTestsTest {
    private static final String TESTS = "core/src/test/java/p/";
    private static final String PROGRAM = "core/src/test/resources/programs/Main.java";

    private static final String SUM_TEST = """
            package p;

            import q.Linked;
            import q.Used;

            /** Sums, as in {@link Linked}. It's "quoted". */
            class SumTest extends Suite {
                Used used;
                String url = "http://host/*a*/ b";
                char quote = '"'; // a quote
                String block = \"""
                    one // two
                    \""";

                @BeforeEach
                void prepare() {}

                @Test
                void adds() throws Exception {
                    /* the sum */
                    assertThat(Fixture.sum(a + ++b, 2)).isEqualTo(3);
                }

                @ParameterizedTest
                @ValueSource(ints = 1)
                void subtracts(int value) {
                    called();
                }

                @EachSize
                void grows() {}

                @Test
                void called() {}

                @Test
                void spare() {}

                void helper(int... values) {}
            }
            """;

    @TempDir
    Path current;

    @TempDir
    Path released;

    @BeforeEach
    void writeTwoEqualCheckouts() throws IOException {
        for (Path root : List.of(current, released)) {
            write(root, "api/releases.txt", "1  abcdef0  4  yes\n2  1234567  4  yes\n");
            write(root, "api/differences.txt", "");
            write(root, TESTS + "SumTest.java", SUM_TEST);
            write(root, TESTS + "Suite.java", "package p; abstract class Suite { @Test void inherited() {} }");
            write(root, TESTS + "EachSize.java", "package p; @ParameterizedTest @interface EachSize {}");
            write(
                    root,
                    TESTS + "Fixture.java",
                    "package p; /** Old. */ class Fixture { int sum; @Test void other() {} }");
            write(root, PROGRAM, "class Main {} // expected: 1");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            SumTest | Sums, as in        | Totals, as in
            SumTest | // a quote         | /* another " */
            SumTest | /* the sum */      | ``
            SumTest | Used used;         | /** New. */ Used /* here */ used;
            SumTest | void adds()        | void sum_isThree()
            SumTest | void subtracts(    | void difference_isExact(
            SumTest | void grows(        | void size_grows(
            SumTest | import q.Linked;   | ``
            Suite   | inherited          | alsoInSubclasses
            Fixture | Old.               | New.
            """)
    void changedCommentOrTestName_isNoEdit(String file, String before, String after) throws IOException {
        edit(TESTS + file + ".java", before, after);
        assertThat(changedTests()).isEmpty();
    }

    @Test
    void changedLauncher_isNoEdit() throws IOException {
        String launcher = "scenarios/launcher/src/main/java/q/Used.java";
        write(released, launcher, "package q; class Used { String option = \"-Xint\"; }");
        write(current, launcher, "package q; class Used { String option = \"-Xbatch\"; }");
        assertThat(changedTests()).isEmpty();
    }

    @Test
    void longerNameThatWrapsItsLine_isNoEdit() throws IOException {
        edit(TESTS + "SumTest.java", "adds() throws", "sum_isThree()\n throws");
        edit(TESTS + "SumTest.java", "subtracts(int", "\n difference_isExact(\n int");
        assertThat(changedTests()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            SumTest | isEqualTo(3)         | isNotEqualTo(3)
            SumTest | isEqualTo(3)         | isEqualTo(4)
            SumTest | isEqualTo(3)         | isEqualTo(3L)
            SumTest | assertThat(          | // assertThat(
            SumTest | a + ++b              | a++ + b
            SumTest | //host               | //other
            SumTest | /*a*/                | /*b*/
            SumTest | */ b"                | */b"
            SumTest | // two               | // three
            SumTest | '"'                  | "\\""
            SumTest | ints = 1             | ints = 2
            SumTest | @EachSize            | @EachSize @Disabled
            SumTest | @BeforeEach          | @Test
            SumTest | void prepare(        | void setUp(
            SumTest | void helper(         | void assist(
            SumTest | int... values        | int[] values
            SumTest | Used used            | Use dused
            SumTest | import q.Used;       | import r.Used;
            SumTest | void spare() {}      | void spare() {
            SumTest | void spare() {}      | void spare() {} @Test void added() {}
            Fixture | int sum              | long sum
            """)
    void changedAssertionLiteralAnnotationOrHelper_isAnEdit(String file, String before, String after)
            throws IOException {
        edit(TESTS + file + ".java", before, after);
        assertThat(changedTests()).containsExactly("p.SumTest");
    }

    @Test
    void nameThatRedirectsACall_isAnEdit() throws IOException {
        edit(TESTS + "SumTest.java", "void called(", "void idle(");
        edit(TESTS + "SumTest.java", "void spare(", "void called(");
        assertThat(changedTests()).containsExactly("p.SumTest");
    }

    @Test
    void changedCommentOfAResource_isAnEdit() throws IOException {
        edit(PROGRAM, "expected: 1", "expected: 2");
        assertThat(changedTests()).containsExactly("p.SumTest");
    }

    @ParameterizedTest
    @ValueSource(strings = {"adds", "subtracts[2]", "grows", "inherited"})
    void raceWithACurrentTest_isAccepted(String method) throws IOException {
        ReleaseTests tests = withRace("1234567 p.SumTest#" + method);
        assertThatNoException().isThrownBy(tests::requireCurrentTestsOfRaces);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "1234567 p.SumTest#adds",
                "abcdef0 p.SumTest#adds",
                "1234567 p.SumTest#helper",
                "1234567 p.SumTest#other",
                "1234567 p.GoneTest#spare"
            })
    void raceWithoutACurrentTest_isRejectedForEveryRelease(String entry) throws IOException {
        edit(TESTS + "SumTest.java", "void adds(", "void sum_isThree(");
        write(current, "target/release-tests/1234567/" + TESTS + "SumTest.java", SUM_TEST);
        assertThatIOException()
                .isThrownBy(withRace(entry)::requireCurrentTestsOfRaces)
                .withMessageContaining(entry.substring("1234567 ".length()));
    }

    @Test
    void break_isRejectedOnlyForTheLastLineOfTheTable() throws IOException {
        write(current, "api/differences.txt", "break: sums\n  abcdef0 1234567 p.SumTest#adds | 4");
        assertThatNoException().isThrownBy(() -> new ReleaseTests(current, released, "abcdef0"));
        assertThatIOException()
                .isThrownBy(() -> new ReleaseTests(current, released, "1234567"))
                .withMessageContaining("new break");
    }

    private ReleaseTests withRace(String entry) throws IOException {
        write(current, "api/differences.txt", "race: the test does not wait\n  " + entry + " | was 4");
        return new ReleaseTests(current, released, "1234567");
    }

    private List<String> changedTests() throws IOException {
        return new ReleaseSources(released)
                .testsChangedIn(current).stream().map(JavaSource::type).toList();
    }

    private void edit(String path, String before, String after) throws IOException {
        String text = Files.readString(current.resolve(path));
        assertThat(text).containsOnlyOnce(before);
        write(current, path, text.replace(before, after));
    }

    private static void write(Path root, String path, String text) throws IOException {
        Files.createDirectories(root.resolve(path).getParent());
        Files.writeString(root.resolve(path), text);
    }
}
