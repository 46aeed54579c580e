package dev.reknit.libraries;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.launcher.ChildJvm;
import dev.reknit.weaver.project.BuildTool;
import dev.reknit.weaver.project.ProjectInputs;
import dev.reknit.weaver.project.ProjectWeaver;
import dev.reknit.weaver.project.WeaveFailedException;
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

/**
 * A folder of classes in the package {@code shop} that is compiled and woven in place, so that a build can be
 * incremental. Folders with the same parent share their store.
 */
final class ClassFolder {
    static final List<String> LIBRARIES = Stream.of(
                    System.getProperty("java.class.path").split(File.pathSeparator, -1))
            .filter(each -> !each.isEmpty())
            .map(each -> Path.of(each).toAbsolutePath().toString())
            .toList();

    private final Path parent;
    private final Path classes;

    ClassFolder(Path parent) throws IOException {
        this.parent = parent;
        this.classes = Files.createTempDirectory(parent, "classes");
    }

    Path path() {
        return classes;
    }

    /** Compiles sources without a public class, or the declaration of a module that reads the class path. */
    ClassFolder compile(String... sources) throws IOException {
        Path root = Files.createTempDirectory(parent, "sources");
        List<String> arguments =
                new ArrayList<>(List.of("-proc:none", "-nowarn", "-cp", classPath(), "-d", classes.toString()));
        for (String each : sources) {
            boolean isModule = each.startsWith("module ");
            Path file = root.resolve(isModule ? "module-info.java" : "Source" + arguments.size() + ".java");
            Files.writeString(file, isModule ? each : "package shop; import dev.reknit.*; import java.util.*; " + each);
            arguments.add(file.toString());
            if (isModule) {
                arguments.add("--add-reads=shop=ALL-UNNAMED");
            }
        }
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments.toArray(String[]::new)))
                .isZero();
        return this;
    }

    /** Weaves with the default options; returns the errors and warnings. */
    List<String> weave() throws IOException {
        return weave(List.of(), true, false);
    }

    /** Weaves with the given parameters of the plugins; returns the errors and warnings. */
    List<String> weave(List<String> excludes, boolean tracking, boolean state) throws IOException {
        SortedMap<String, byte[]> files = new TreeMap<>();
        for (Path each : Program.files(classes)) {
            files.put(classes.relativize(each).toString().replace(File.separatorChar, '/'), Files.readAllBytes(each));
        }
        WeaveOptions options = new WeaveOptions(List.of(), excludes, List.of(), tracking, true, false, state);
        List<Path> libraries = LIBRARIES.stream().map(Path::of).toList();
        WovenProject woven =
                ProjectWeaver.weave(files, new ProjectInputs(parent, classes, libraries, List.of(), true, options));
        for (Map.Entry<String, byte[]> each : woven.rewritten().entrySet()) {
            Files.write(classes.resolve(each.getKey()), each.getValue());
        }
        Console console = new Console(new ArrayList<>());
        try {
            woven.check(options, console);
        } catch (WeaveFailedException failed) {
            console.error(failed.getMessage());
        }
        return console.lines();
    }

    private record Console(List<String> lines) implements BuildTool {
        @Override
        public void warn(String line) {
            lines.add("WARNING " + line);
        }

        @Override
        public void error(String line) {
            lines.add("ERROR " + line);
        }

        @Override
        public void debug(String line, Throwable cause) {}

        @Override
        public String howToAdd(String artifact) {
            return "add " + artifact;
        }
    }

    /** Runs {@code shop.Main} from the class path, and returns its stdout and stderr. */
    String run(String... options) throws IOException, InterruptedException {
        return run(ChildJvm.java().classPath(classPath()).options(options), "shop.Main");
    }

    /** Runs a main class or module with verification, and returns its stdout and stderr. */
    String run(ChildJvm jvm, String main) throws IOException, InterruptedException {
        Path output = parent.resolve("output.txt");
        Process process = jvm.options("-Dreknit/verify=strict")
                .main(main, List.of())
                .directory(parent.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(process.waitFor(5, TimeUnit.MINUTES)).isTrue();
        } finally {
            process.destroyForcibly();
        }
        return Files.readString(output);
    }

    String classPath() {
        return classes + File.pathSeparator + String.join(File.pathSeparator, LIBRARIES);
    }
}
