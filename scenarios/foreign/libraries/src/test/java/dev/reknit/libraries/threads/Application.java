package dev.reknit.libraries.threads;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.launcher.ChildJvm;
import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.project.ProjectInputs;
import dev.reknit.weaver.project.ProjectWeaver;
import dev.reknit.weaver.project.WeaveOptions;
import dev.reknit.weaver.project.WovenProject;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/**
 * Sources that are compiled once and run in several setups. The package {@code com.acme} is woven, and
 * {@code org.library} is not. Verification is off, since it takes the writes of other threads for differences.
 */
final class Application {
    static final Path RESOURCES = Path.of("src/test/resources/threads");
    static final boolean SLOW = Boolean.getBoolean("reknit.slow");

    private static final String DATABASE = "jdbc:h2:./database;WRITE_DELAY=0;RETENTION_TIME=0;LOCK_TIMEOUT=60000";
    private static final String IMPORTS = """
            import dev.reknit.*;
            import java.util.*;
            import java.util.concurrent.*;
            import java.util.concurrent.atomic.*;
            import java.util.concurrent.locks.*;
            import java.util.function.*;
            import org.library.*;

            """;

    /** All but {@link #AGENT} run the classes as the plugins weave them. */
    enum Setup {
        PLUGIN,
        AGENT,
        VIRTUAL_THREADS,
        SHARED_STORE
    }

    private final Path folder;
    private final List<String> sources = new ArrayList<>();
    private final List<Path> libraries = new ArrayList<>();

    /** Starts with the sources in the given folders of {@link #RESOURCES}. */
    Application(Path folder, String... resources) throws IOException {
        this.folder = folder;
        for (String each : resources) {
            files(RESOURCES.resolve(each)).forEach(file -> sources.add(file.toString()));
        }
        libraries.add(Files.createDirectories(folder.resolve("library")));
        libraries.add(Path.of(System.getProperty("reknit.libraries.jdbc")));
        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .filter(each -> !each.isEmpty())
                .forEach(each -> libraries.add(Path.of(each).toAbsolutePath()));
    }

    /** Adds a class, whose source needs no common imports. */
    void add(String packageName, String name, String source) throws IOException {
        Path file = Files.createDirectories(folder.resolve("sources")).resolve(name + ".java");
        sources.add(Files.writeString(file, "package " + packageName + ";\n\n" + IMPORTS + source)
                .toString());
    }

    /** Compiles and weaves the sources, and returns the warnings. */
    List<Problem> build() throws IOException {
        List<Problem> problems = buildDespiteErrors();
        assertThat(problems)
                .filteredOn(each -> each.severity() == Problem.Severity.ERROR)
                .isEmpty();
        return problems;
    }

    /** Compiles and weaves the sources, and returns the classes that are refused because of other threads' writes. */
    Set<String> buildAndListRefused() throws IOException {
        List<Problem> errors = buildDespiteErrors().stream()
                .filter(each -> each.severity() == Problem.Severity.ERROR)
                .toList();
        assertThat(errors).allMatch(each -> each.message().contains(" thread"));
        return errors.stream().map(Problem::className).collect(Collectors.toSet());
    }

    private List<Problem> buildDespiteErrors() throws IOException {
        Path classes = Files.createDirectory(folder.resolve("classes"));
        List<String> arguments =
                new ArrayList<>(List.of("-proc:none", "-nowarn", "-cp", classPath(classes), "-d", classes.toString()));
        arguments.addAll(sources);
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments.toArray(String[]::new)))
                .isZero();
        Files.move(classes.resolve("org"), folder.resolve("library/org"));

        SortedMap<String, byte[]> files = new TreeMap<>();
        for (Path each : files(classes)) {
            files.put(classes.relativize(each).toString().replace(File.separatorChar, '/'), Files.readAllBytes(each));
        }
        WeaveOptions options = new WeaveOptions(List.of(), List.of(), List.of(), true, true, false);
        WovenProject woven =
                ProjectWeaver.weave(files, new ProjectInputs(folder, classes, libraries, List.of(), true, options));
        assertThat(woven.failures()).isEmpty();
        files.putAll(woven.rewritten());
        for (Map.Entry<String, byte[]> each : files.entrySet()) {
            Path file = folder.resolve("woven").resolve(each.getKey());
            Files.createDirectories(file.getParent());
            Files.write(file, each.getValue());
        }
        return woven.report().classes().stream()
                .flatMap(each -> each.problems().stream())
                .toList();
    }

    /** Returns the working directory of the runs in a setup, which holds their store and their output. */
    Path directory(Setup setup) throws IOException {
        return Files.createDirectories(folder.resolve(setup.name()));
    }

    /** Runs a main class with one argument, and returns its output. */
    List<String> run(Setup setup, String main, String argument, String... options)
            throws IOException, InterruptedException {
        ChildJvm jvm = switch (setup) {
            case PLUGIN -> ChildJvm.java();
            case AGENT ->
                ChildJvm.java()
                        .options("-javaagent:" + System.getProperty("reknit.libraries.agent")
                                + "=exclude=org.library.*");
            case VIRTUAL_THREADS -> ChildJvm.java().options("-Dthreads.virtual=true");
            case SHARED_STORE ->
                ChildJvm.java()
                        .options(
                                "-Dreknit.store.default.type=jdbc",
                                "-Dreknit.store.default.url=" + DATABASE,
                                "-Dreknit.store.default.shared=on");
        };
        return run(jvm, setup, main, argument, options);
    }

    /** Runs a main class under an agent that copies the whole state for each call, as AspectJ does. */
    List<String> runWithoutTracking(String main, String argument) throws IOException, InterruptedException {
        String agent = "-javaagent:" + System.getProperty("reknit.libraries.agent") + "=tracking=false";
        return run(ChildJvm.java().options(agent), Setup.AGENT, main, argument);
    }

    private List<String> run(ChildJvm jvm, Setup setup, String main, String argument, String... options)
            throws IOException, InterruptedException {
        Path out = directory(setup).resolve(argument + ".out");
        Path err = directory(setup).resolve(argument + ".err");
        Process process = jvm.options("-ea:dev.reknit...")
                .options(options)
                .classPath(classPath(folder.resolve(setup == Setup.AGENT ? "classes" : "woven")))
                .main(main, List.of(argument))
                .directory(directory(setup).toFile())
                .redirectOutput(out.toFile())
                .redirectError(err.toFile())
                .start();
        try {
            assertThat(process.waitFor(15, TimeUnit.MINUTES)).isTrue();
        } finally {
            process.destroyForcibly();
        }
        String log = Files.readString(err);
        assertThat(process.exitValue())
                .as(log.substring(Math.max(0, log.length() - 5_000)))
                .isZero();
        return Files.readAllLines(out);
    }

    private String classPath(Path classes) {
        return Stream.concat(Stream.of(classes), libraries.stream())
                .map(Path::toString)
                .collect(Collectors.joining(File.pathSeparator));
    }

    private static List<Path> files(Path root) throws IOException {
        try (Stream<Path> all = Files.walk(root)) {
            return all.filter(Files::isRegularFile).toList();
        }
    }
}
