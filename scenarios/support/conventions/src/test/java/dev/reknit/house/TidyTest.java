package dev.reknit.house;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.house.House.Source;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Rules for the form of the source files. */
class TidyTest {
    /** The maximum length of a file, which should hold one idea. */
    private static final int MAX_LINES = 800;

    private static final Pattern VAGUE_NAME = Pattern.compile(".*(Manager|Helper|Utils?|Impl)\\.java");
    private static final Pattern LEFT_TO_DO = Pattern.compile("\\b(TO[D]O|FIX[M]E)\\b");
    private static final Pattern MACHINE_PATH = Pattern.compile("(?<![\\w./])/(home|root|tmp|work|Users)/\\w");
    private static final Pattern SLEEP = Pattern.compile("Thread[.]sleep|TimeUnit[.]\\w+[.]sleep");
    private static final Pattern JAVA_COMMAND =
            Pattern.compile("(\"bin\", \"java\"|bin/java\")\\)[.]toString|/bin/java\",");

    private static final List<Source> JAVA = House.sources(".java");
    private static final List<Source> TEXTS =
            House.sources(".java", ".xml", ".md", ".sh", ".properties", ".groovy", ".ci/run", "/demo", ".config");

    /** Returns the locations of the matching lines, for the failure message. */
    private static List<String> places(Stream<Source> sources, Predicate<String> line) {
        return sources.flatMap(source -> IntStream.range(0, source.lines().size())
                        .filter(at -> line.test(source.lines().get(at)))
                        .mapToObj(at -> source.path() + ":" + (at + 1) + ": "
                                + source.lines().get(at).strip()))
                .toList();
    }

    @Test
    void sources_areFound() {
        assertThat(JAVA)
                .extracting(Source::path)
                .contains("weaver/src/main/java/dev/reknit/weaver/Weaver.java")
                .hasSizeGreaterThan(200);
        assertThat(TEXTS).extracting(Source::path).contains("pom.xml", "docs/architecture.md");
    }

    @Test
    void packages_sayWhereToStartReading() {
        Set<String> packages = JAVA.stream()
                .filter(each -> each.path().contains("/src/main/java/"))
                .filter(each -> !each.path().contains("/src/it/")) // projects as users write them
                .filter(each -> !each.name().equals("module-info.java"))
                .map(Source::directory)
                .collect(Collectors.toSet());
        Set<String> introduced = JAVA.stream()
                .filter(each -> each.name().equals("package-info.java"))
                .filter(each -> each.text().contains("\n@NullMarked\n"))
                .filter(each ->
                        each.text().replaceAll("\n \\* ", " ").matches("(?s).*(Start|start|begin) reading at.*"))
                .map(Source::directory)
                .collect(Collectors.toSet());
        packages.removeAll(introduced);
        assertThat(packages)
                .as("packages without @NullMarked or \"Start reading at\"")
                .isEmpty();
    }

    @Test
    void fieldsOfAClass_areListedByClassFields() {
        assertThat(JAVA)
                .filteredOn(each -> each.path().matches("(runtime|extensions|testkit)/(.+/)?src/main/.*"))
                .filteredOn(each -> each.text().contains("getDeclaredFields"))
                .extracting(Source::name)
                .containsExactlyInAnyOrder(
                        "ClassFields.java",
                        "DeepCopy.java", // the independent oracle of verification
                        "FieldsUndo.java", // reads an entry of the undo log backwards
                        "ReadStreams.java", // in a module that sees no internal package
                        "NativeImage.java", // only counts
                        "ObjectCheck.java", // only links
                        "HttpGuardHints.java"); // only links
    }

    @Test
    void providersOfModels_areNamedOnlyByTheirAdapter() {
        assertThat(JAVA)
                .filteredOn(each -> each.path().contains("/src/main/"))
                .filteredOn(each -> each.text().matches("(?is).*(openai|anthropic).*"))
                .extracting(Source::path)
                .isNotEmpty()
                .allMatch(each -> each.startsWith("extensions/spring-ai/") || each.startsWith("samples/assistant/"));
    }

    @Test
    void files_stayWithinTheLineLimit() {
        assertThat(JAVA)
                .filteredOn(each -> each.lines().size() > MAX_LINES)
                .extracting(Source::path)
                .isEmpty();
    }

    @Test
    void classes_haveMeaningfulNames() {
        assertThat(JAVA)
                .extracting(Source::path)
                .filteredOn(each -> VAGUE_NAME.matcher(each).matches())
                .isEmpty();
    }

    @Test
    void indentation_isBySpaces() {
        assertThat(places(TEXTS.stream(), each -> each.indexOf('\t') >= 0)).isEmpty();
    }

    @Test
    void sources_haveNoMarkersOfUnfinishedWork() {
        assertThat(places(TEXTS.stream(), LEFT_TO_DO.asPredicate())).isEmpty();
    }

    @Test
    void sources_haveNoMachineSpecificPaths() {
        assertThat(places(TEXTS.stream(), MACHINE_PATH.asPredicate())).isEmpty();
    }

    @Test
    void tests_startJvmsByTheLauncher() {
        Stream<Source> tests = JAVA.stream()
                .filter(each ->
                        each.path().contains("/src/test/") && !each.name().equals("TidyTest.java"));
        assertThat(places(tests, JAVA_COMMAND.asPredicate())).as("use ChildJvm").isEmpty();
    }

    @Test
    void tests_doNotSleep() {
        Stream<Source> tests = JAVA.stream().filter(each -> each.path().contains("/src/test/"));
        assertThat(places(tests, SLEEP.asPredicate())).isEmpty();
    }
}
