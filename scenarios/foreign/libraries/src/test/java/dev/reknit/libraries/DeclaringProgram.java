package dev.reknit.libraries;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.launcher.ChildJvm;
import dev.reknit.libraries.Program.Way;
import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.project.BuildTool;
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
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A program with a {@code reknit.properties} on its class path. */
final class DeclaringProgram {
    private static final Pattern LINE = Pattern.compile("(?m)reknit/ephemeral = [\\w.$]+$");
    private static final Pattern MAIN = Pattern.compile("public class (\\w+)");
    private static final String IMPORTS =
            "import dev.reknit.*; import java.util.*; import java.util.concurrent.*; import java.util.concurrent.atomic.*;";
    private static final WeaveOptions STRICT = new WeaveOptions(
            List.of(), List.of(), List.of(), true, /* failOnError= */ false, /* failOnWarning= */ true);

    private final Way way;
    private final Path folder;
    private final Path classes;
    private final List<Path> libraries = new ArrayList<>();
    private final List<Problem> problems = new ArrayList<>();
    private String main = "";

    DeclaringProgram(Way way, Path folder) throws IOException {
        this.way = way;
        this.folder = folder;
        this.classes = Files.createDirectories(folder.resolve("classes"));
        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .filter(each -> !each.isEmpty())
                .forEach(each -> libraries.add(Path.of(each).toAbsolutePath()));
        libraries.addAll(Program.files(Path.of("target/stateful-libraries").toAbsolutePath()));
    }

    /** Returns the declarations that messages offer. */
    static List<String> linesIn(String messages) {
        return LINE.matcher(messages)
                .results()
                .map(MatchResult::group)
                .distinct()
                .toList();
    }

    /** Adds a dependency with the package {@code org.parts}. */
    DeclaringProgram library(String source) throws IOException {
        Path compiled = folder.resolve("library");
        compile("org.parts", source, compiled);
        libraries.add(folder.resolve("library.jar"));
        runTool("jar", "cf", folder.resolve("library.jar").toString(), "-C", compiled.toString(), ".");
        return this;
    }

    /** Builds the program with {@code failOnWarning}, and keeps the store of an earlier build. */
    DeclaringProgram build(String source, List<String> settings) throws Exception {
        main = compile("com.acme", source, classes);
        Files.write(classes.resolve("reknit.properties"), settings);
        if (way == Way.BUILD) {
            SortedMap<String, byte[]> files = new TreeMap<>();
            for (Path each : Program.files(classes.resolve("com"))) {
                files.put("com/acme/" + each.getFileName(), Files.readAllBytes(each));
            }
            WovenProject woven =
                    ProjectWeaver.weave(files, new ProjectInputs(folder, classes, libraries, List.of(), true, STRICT));
            assertThat(woven.failures()).isEmpty();
            problems.clear();
            woven.report().classes().forEach(each -> problems.addAll(each.problems()));
            assertThat(woven.check(STRICT, new QuietTool())).hasSameSizeAs(problems);
            for (Map.Entry<String, byte[]> each : woven.rewritten().entrySet()) {
                Files.write(classes.resolve(each.getKey()), each.getValue());
            }
        }
        return this;
    }

    List<Problem> problems() {
        return problems;
    }

    /** Runs the main class, and returns its stdout, followed by its stderr if it has failed. */
    String run(boolean isVerified, String... arguments) throws Exception {
        ChildJvm jvm = ChildJvm.java();
        if (way == Way.AGENT) {
            jvm.options("-javaagent:" + System.getProperty("reknit.libraries.agent") + "=state=none");
        }
        Path out = folder.resolve("out.txt");
        Process process = jvm.classPath(classes + File.pathSeparator + classPath())
                .options("-Dreknit/verify=" + (isVerified ? "strict" : "false"), "-Dlog4j2.statusLoggerLevel=OFF")
                .main(main, List.of(arguments))
                .directory(folder.toFile())
                .redirectOutput(out.toFile())
                .redirectError(folder.resolve("err.txt").toFile())
                .start();
        try {
            assertThat(process.waitFor(5, TimeUnit.MINUTES)).isTrue();
        } finally {
            process.destroyForcibly();
        }
        return (Files.readString(out) + (process.exitValue() == 0 ? "" : log())).strip();
    }

    /** Returns the stderr of the last run. */
    String log() throws IOException {
        return Files.readString(folder.resolve("err.txt"));
    }

    private String compile(String packageName, String source, Path into) throws IOException {
        String name = MAIN.matcher(source).results().findFirst().orElseThrow().group(1);
        Path file =
                Files.writeString(folder.resolve(name + ".java"), "package " + packageName + ";" + IMPORTS + source);
        runTool(
                "javac",
                "--release=25",
                "-proc:none",
                "-nowarn",
                "-cp",
                classPath(),
                "-d",
                into.toString(),
                file.toString());
        return packageName + '.' + name;
    }

    private static void runTool(String name, String... arguments) {
        assertThat(ToolProvider.findFirst(name).orElseThrow().run(System.out, System.err, arguments))
                .isZero();
    }

    private String classPath() {
        return libraries.stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator));
    }

    private static final class QuietTool implements BuildTool {
        @Override
        public void warn(String line) {}

        @Override
        public void error(String line) {
            throw new AssertionError(line);
        }

        @Override
        public void debug(String line, Throwable cause) {}

        @Override
        public String howToAdd(String artifact) {
            return artifact;
        }
    }
}
