package dev.reknit.house;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.house.Examples.Program;
import dev.reknit.launcher.ChildJvm;
import dev.reknit.weaver.ReknitPlugin;
import dev.reknit.weaver.rules.RuleFile;
import java.io.File;
import java.io.IOException;
import java.io.StringWriter;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.JavaFileObject;
import javax.tools.ToolProvider;
import net.bytebuddy.build.Plugin;
import net.bytebuddy.dynamic.ClassFileLocator;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/** The Java blocks of the pages compile and are woven; tests succeed, and programs print what the page says. */
@Tag("integration")
class ExamplesTest {
    private static final Pattern MODULE = Pattern.compile(
            "/(reknit-|runtime/)(policies|state|store|backup|shipping|durable)/|annotations/|/caffeine/|/slf4j-api/");
    private static final Pattern RULES = Pattern.compile("(?ms)^```rules\\n(.*?)^```$");

    /** {@code -Dreknit.pages=retry} checks only the pages whose paths contain a match. */
    private static final Pattern SELECTED = Pattern.compile(System.getProperty("reknit.pages", ""));

    private final List<Examples> pages = House.sources(".md").stream()
            .filter(each -> each.path().startsWith("docs/"))
            .filter(each -> SELECTED.matcher(each.path()).find())
            .map(Examples::new)
            .toList();

    @TempDir
    Path folder;

    @Test
    void examples_compileAndDoWhatThePagesSay() throws Exception {
        Path classes = compile(pages.stream().flatMap(Examples::sources));
        assertThat(ApiBoundary.usedByClasses(classes)).isNotEmpty().allMatch(ApiBoundary::isDocumented);
        Path woven = weave(classes);
        assertThat(ApiBoundary.usedByClasses(woven)).allMatch(ApiBoundary::isListed);
        test(woven);
        List<Program> programs =
                pages.stream().flatMap(each -> each.programs().stream()).toList();
        if (SELECTED.pattern().isEmpty()) {
            assertThat(programs).isNotEmpty();
        }
        SoftAssertions all = new SoftAssertions();
        for (Program each : programs) {
            Path errors = folder.resolve(each.name() + ".errors");
            String printed = run(woven, each, errors);
            all.assertThat(printed)
                    .as(each.name() + "\n" + Files.readString(errors))
                    .isEqualTo(each.prints());
        }
        all.assertAll();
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

        Path classes = compile(
                Stream.concat(Stream.of(descriptor), pages.stream().flatMap(Examples::sources)),
                "--module-path=" + byModulePath.get(true),
                "--class-path=" + byModulePath.get(false),
                "--add-reads=manual=ALL-UNNAMED");

        assertThat(classes.resolve("module-info.class")).exists();
    }

    @Test
    void rules_canBeRead() {
        List<RuleFile> files = House.sources(".md").stream()
                .flatMap(page ->
                        RULES.matcher(page.text()).results().map(each -> RuleFile.parse(page.path(), each.group(1))))
                .toList();
        assertThat(files)
                .isNotEmpty()
                .allSatisfy(each -> assertThat(each.errors()).isEmpty());
    }

    private void test(Path woven) throws Exception {
        List<String> tests;
        try (Stream<Path> classes = Files.walk(woven)) {
            tests = classes.map(each -> woven.relativize(each).toString())
                    .filter(each -> each.endsWith("Test.class"))
                    .map(each -> each.replace(".class", "").replace(File.separatorChar, '.'))
                    .toList();
        }
        SummaryGeneratingListener summary = new SummaryGeneratingListener();
        try (URLClassLoader loader =
                new URLClassLoader(new URL[] {woven.toUri().toURL()}, getClass().getClassLoader())) {
            LauncherDiscoveryRequestBuilder request = LauncherDiscoveryRequestBuilder.request();
            for (String each : tests) {
                request.selectors(DiscoverySelectors.selectClass(loader.loadClass(each)));
            }
            LauncherFactory.create().execute(request.build(), summary);
        }
        assertThat(summary.getSummary().getTestsSucceededCount()).isGreaterThanOrEqualTo(tests.size());
        assertThat(summary.getSummary().getFailures())
                .extracting(each -> each.getTestIdentifier().getDisplayName() + ": " + each.getException())
                .isEmpty();
    }

    private Path compile(Stream<JavaFileObject> sources, String... more) throws IOException {
        Path classes = Files.createDirectory(folder.resolve("classes"));
        StringWriter errors = new StringWriter();
        List<String> options = new ArrayList<>(
                List.of("-d", classes.toString(), "-proc:none", "-parameters", "-Xlint:-options", "--release", "17"));
        options.addAll(List.of(more));
        boolean compiled = ToolProvider.getSystemJavaCompiler()
                .getTask(errors, null, null, options, null, sources.toList())
                .call();
        assertThat(compiled).as(errors.toString()).isTrue();
        return classes;
    }

    private Path weave(Path classes) throws IOException {
        Path woven = Files.createDirectory(folder.resolve("woven"));
        // The weaver accepts a retried transaction only if it finds the starter, which the examples do not call.
        Path starter = House.root().resolve("extensions/spring-boot/target/classes");
        new Plugin.Engine.Default()
                .with(new ClassFileLocator.ForFolder(starter.toFile()))
                .with(ClassFileLocator.ForClassLoader.of(getClass().getClassLoader()))
                .apply(classes.toFile(), woven.toFile(), new Plugin.Factory.Simple(new ReknitPlugin()));
        return woven;
    }

    private String run(Path woven, Program program, Path errors) throws IOException, InterruptedException {
        String name = program.name();
        Path directory = Files.createDirectories(folder.resolve("runs").resolve(name));
        if (!program.settings().isEmpty()) {
            Files.writeString(directory.resolve("reknit.properties"), program.settings());
        }
        Path output = folder.resolve(name);
        Process process = ChildJvm.java()
                .options("-Dfile.encoding=UTF-8", "-Dstdout.encoding=UTF-8")
                .classPath(woven + System.getProperty("path.separator") + System.getProperty("java.class.path"))
                .main(name, List.of())
                .directory(directory.toFile())
                .redirectOutput(output.toFile())
                .redirectError(errors.toFile())
                .start();
        int unused = process.waitFor();
        return Files.readString(output, StandardCharsets.UTF_8);
    }
}
