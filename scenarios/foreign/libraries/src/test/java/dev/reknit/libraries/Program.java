package dev.reknit.libraries;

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
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/** A program of {@code src/test/resources/programs}, which is compiled, woven one way, and run in its own JVM. */
final class Program {
    private static final Path SOURCES = Path.of("src/test/resources/programs");

    enum Way {
        BUILD,
        AGENT
    }

    private final Way way;
    private final Path folder;
    private final Path classes;
    private final List<Problem> problems = new ArrayList<>();
    private String classPath;
    private boolean mayLogErrors;

    /** Compiles a folder of sources, and others that are not woven. Programs in the same folder share their store. */
    Program(Way way, Path folder, String sources, String... dependencies) throws IOException {
        this(way, folder, System.getProperty("java.class.path"), sources, List.of(dependencies));
    }

    private Program(Way way, Path folder, String libraries, String sources, List<String> dependencies)
            throws IOException {
        this.way = way;
        this.folder = folder;
        this.classPath = libraries;
        for (String each : dependencies) {
            classPath += File.pathSeparator + compile(each);
        }
        this.classes = compile(sources);
        if (way == Way.BUILD) {
            weave();
        }
    }

    /**
     * Compiles one release of a program. A source line that ends with a comment of numbers belongs only to the releases
     * with those numbers.
     */
    static Program release(Way way, Path folder, String sources, int release) throws IOException {
        Path selected = Files.createTempDirectory(folder, sources);
        for (Path each : files(SOURCES.resolve(sources))) {
            Files.write(
                    selected.resolve(each.getFileName().toString()),
                    Files.readAllLines(each).stream()
                            .map(line ->
                                    !line.matches(".* //( \\d)+") || line.matches(".* //[ \\d]* " + release + "[ \\d]*")
                                            ? line
                                            : "")
                            .toList());
        }
        return new Program(way, folder, selected.toAbsolutePath().toString());
    }

    /** Compiles a program with older releases of the libraries, which replace those of the class path. */
    static Program withOlderLibraries(Way way, Path folder, String sources, String... dependencies) throws IOException {
        List<String> entries =
                new ArrayList<>(List.of(System.getProperty("java.class.path").split(File.pathSeparator)));
        for (Path each : files(Path.of("target/older-libraries"))) {
            String versioned = ".*[/\\\\]" + each.getFileName().toString().replace(".jar", "-\\d[^/\\\\]*");
            assertThat(entries.removeIf(entry -> entry.matches(versioned)))
                    .as(versioned)
                    .isTrue();
            entries.add(each.toAbsolutePath().toString());
        }
        return new Program(way, folder, String.join(File.pathSeparator, entries), sources, List.of(dependencies));
    }

    /** Lets later runs keep their store in a database. */
    Program withDatabase() {
        classPath += File.pathSeparator + System.getProperty("reknit.libraries.jdbc");
        return this;
    }

    /** Accepts errors in the log. */
    Program loggingErrors() {
        mayLogErrors = true;
        return this;
    }

    /** Returns the log of the last run. */
    String log() throws IOException {
        return Files.readString(folder.resolve("err.txt"));
    }

    private Path compile(String sources) throws IOException {
        Path output = Files.createTempDirectory(folder, "classes");
        List<String> arguments = new ArrayList<>(
                List.of("--release=25", "-proc:none", "-nowarn", "-cp", classPath, "-d", output.toString()));
        files(SOURCES.resolve(sources)).forEach(file -> arguments.add(file.toString()));
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments.toArray(String[]::new)))
                .isZero();
        return output;
    }

    static List<Path> files(Path root) throws IOException {
        try (Stream<Path> all = Files.walk(root)) {
            return all.filter(Files::isRegularFile).toList();
        }
    }

    private void weave() throws IOException {
        SortedMap<String, byte[]> compiled = new TreeMap<>();
        for (Path each : files(classes)) {
            compiled.put(
                    classes.relativize(each).toString().replace(File.separatorChar, '/'), Files.readAllBytes(each));
        }
        List<Path> entries = Stream.of(classPath.split(File.pathSeparator, -1))
                .filter(each -> !each.isEmpty())
                .map(Path::of)
                .toList();
        WeaveOptions options = new WeaveOptions(List.of(), List.of(), List.of(), true, true, false);
        WovenProject woven =
                ProjectWeaver.weave(compiled, new ProjectInputs(folder, classes, entries, List.of(), true, options));
        assertThat(woven.failures()).isEmpty();
        woven.report().classes().forEach(each -> problems.addAll(each.problems()));
        for (Map.Entry<String, byte[]> each : woven.rewritten().entrySet()) {
            Files.write(classes.resolve(each.getKey()), each.getValue());
        }
    }

    /** Returns the errors and warnings of the build. */
    List<String> problems() {
        return problems.stream()
                .map(each -> each.severity() + " " + each.line())
                .toList();
    }

    /** Runs a main class of {@code com.acme} with verification and without fallback comparisons; returns its output. */
    List<String> run(String main, String... arguments) throws IOException, InterruptedException {
        ChildJvm jvm =
                ChildJvm.java().options("-Dreknit/verify=strict").classPath(classes + File.pathSeparator + classPath);
        if (way == Way.AGENT) {
            jvm.options("-javaagent:" + System.getProperty("reknit.libraries.agent"));
        }
        Path out = folder.resolve("out.txt");
        Path err = folder.resolve("err.txt");
        Process process = jvm.main("com.acme." + main, List.of(arguments))
                .directory(folder.toFile())
                .redirectOutput(out.toFile())
                .redirectError(err.toFile())
                .start();
        try {
            assertThat(process.waitFor(5, TimeUnit.MINUTES)).isTrue();
        } finally {
            process.destroyForcibly();
        }
        assertThat(process.exitValue())
                .as(Files.readString(out) + Files.readString(err))
                .isZero();
        if (!mayLogErrors) {
            assertThat(Files.readString(err)).doesNotContain("SEVERE", "ERROR");
        }
        return Files.readAllLines(out);
    }
}
