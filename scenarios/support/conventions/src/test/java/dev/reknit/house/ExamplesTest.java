package dev.reknit.house;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.house.Examples.Program;
import dev.reknit.weaver.rules.RuleFile;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.JavaFileObject;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The Java blocks of the pages compile and are woven; tests succeed, and programs print what the page says. */
@Tag("integration")
class ExamplesTest {
    private static final Pattern MODULE = Pattern.compile(
            "/(reknit-|runtime/)(policies|state|store|backup|shipping|durable)/|annotations/|/caffeine/|/slf4j-api/");

    /** {@code -Dreknit.pages=retry} checks only the pages whose paths contain a match. */
    private static final Pattern SELECTED = Pattern.compile(System.getProperty("reknit.pages", ""));

    private final List<Examples> pages = House.sources(".md").stream()
            .filter(Examples::areOn)
            .filter(each -> SELECTED.matcher(each.path()).find())
            .map(Examples::of)
            .toList();

    @TempDir
    Path folder;

    @Test
    void examples_compileAndDoWhatThePagesSay() throws Exception {
        ExampleBuild build = new ExampleBuild(folder);
        assertThat(build.compile(pages.stream().flatMap(Examples::sources))).isEmpty();
        assertThat(ApiBoundary.usedByClasses(build.classes())).isNotEmpty().allMatch(ApiBoundary::isDocumented);
        assertThat(build.weave()).isEmpty();
        assertThat(build.test()).isEmpty();
        List<Program> programs =
                pages.stream().flatMap(each -> each.programs().stream()).toList();
        if (SELECTED.pattern().isEmpty()) {
            assertThat(programs).extracting(Program::name).contains("README.Visits", "README.Sync");
        }
        assertThat(build.run(programs)).isEmpty();
    }

    /** The test libraries stay on the class path, as they do under Surefire. */
    @Test
    void examples_compileInANamedModule() throws IOException {
        Map<Boolean, String> byModulePath = Stream.of(
                        System.getProperty("java.class.path").split(File.pathSeparator))
                .collect(Collectors.partitioningBy(
                        each -> MODULE.matcher(each.replace(File.separatorChar, '/'))
                                .find(),
                        Collectors.joining(File.pathSeparator)));
        JavaFileObject descriptor = Examples.descriptor(
                "module manual { requires dev.reknit.durable; requires java.se; requires jdk.httpserver; }");

        ExampleBuild build = new ExampleBuild(folder);
        Map<String, String> errors = build.compile(
                Stream.concat(Stream.of(descriptor), pages.stream().flatMap(Examples::sources)),
                "--module-path=" + byModulePath.get(true),
                "--class-path=" + byModulePath.get(false),
                "--add-reads=manual=ALL-UNNAMED");

        assertThat(errors).isEmpty();
        assertThat(build.classes().resolve("module-info.class")).exists();
    }

    @Test
    void rules_canBeRead() {
        List<RuleFile> files =
                House.sources(".md").stream().flatMap(Examples::rules).toList();
        assertThat(files)
                .isNotEmpty()
                .allSatisfy(each -> assertThat(each.errors()).isEmpty());
    }
}
