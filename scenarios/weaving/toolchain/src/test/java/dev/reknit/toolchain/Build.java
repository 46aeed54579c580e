package dev.reknit.toolchain;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.weaver.project.BuildTool;
import dev.reknit.weaver.project.ProjectInputs;
import dev.reknit.weaver.project.ProjectWeaver;
import dev.reknit.weaver.project.WeaveOptions;
import dev.reknit.weaver.project.WovenProject;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Compiles sources, and weaves them as the build plugins do with {@code failOnWarning}. */
final class Build implements BuildTool {
    final Path classes;
    final List<Path> classPath = new ArrayList<>(ownClassPath());

    Build(Path folder, Map<String, String> sources, Path... dependencies) throws IOException {
        classes = Files.createDirectories(folder.resolve("classes"));
        classPath.addAll(0, List.of(dependencies));
        List<Object> arguments = new ArrayList<>(List.of("-g", "-proc:none", "-d", classes, "-cp", join(classPath)));
        for (Map.Entry<String, String> each : sources.entrySet()) {
            arguments.add(Files.writeString(folder.resolve(each.getKey() + ".java"), each.getValue()));
        }
        tool("javac", arguments.toArray());
    }

    /** Weaves the classes in place, and returns the warnings. */
    List<String> weave(boolean coverage) throws Exception {
        WeaveOptions options = new WeaveOptions(List.of(), List.of(), List.of(), true, true, true, false, coverage);
        WovenProject woven =
                ProjectWeaver.weave(files(), new ProjectInputs(classes, classes, classPath, List.of(), true, options));
        for (Map.Entry<String, byte[]> each : woven.rewritten().entrySet()) {
            Files.write(classes.resolve(each.getKey()), each.getValue());
        }
        return woven.check(options, this);
    }

    SortedMap<String, byte[]> files() throws IOException {
        SortedMap<String, byte[]> files = new TreeMap<>();
        try (Stream<Path> all = Files.walk(classes)) {
            for (Path each : all.filter(Files::isRegularFile).toList()) {
                files.put(classes.relativize(each).toString().replace('\\', '/'), Files.readAllBytes(each));
            }
        }
        return files;
    }

    static List<Path> ownClassPath() {
        return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .map(Path::of)
                .toList();
    }

    /** Returns the jar or folder of a class. */
    static Path locate(String name) throws Exception {
        Class<?> type = Class.forName(name, false, Build.class.getClassLoader());
        return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
    }

    static String join(List<Path> paths) {
        return paths.stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator));
    }

    /** Runs a tool of the JDK, and returns its output. */
    static String tool(String name, Object... arguments) {
        StringWriter output = new StringWriter();
        PrintWriter out = new PrintWriter(output);
        String[] words = Stream.of(arguments).map(String::valueOf).toArray(String[]::new);
        int status = ToolProvider.findFirst(name).orElseThrow().run(out, out, words);
        assertThat(status).as("%s", output).isZero();
        return output.toString();
    }

    /** Runs a process that must succeed, and returns its output. */
    static String run(ProcessBuilder command, Path folder) throws Exception {
        Path log = folder.resolve("output.log");
        Process process = command.directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            boolean succeeded = process.waitFor(5, TimeUnit.MINUTES) && process.exitValue() == 0;
            String output = Files.readString(log, StandardCharsets.ISO_8859_1);
            assertThat(succeeded).as("%s", output).isTrue();
            return output;
        } finally {
            process.destroyForcibly();
        }
    }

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
        return "add " + artifact;
    }
}
