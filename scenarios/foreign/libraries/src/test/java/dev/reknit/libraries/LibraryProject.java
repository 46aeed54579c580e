package dev.reknit.libraries;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.launcher.ChildJvm;
import dev.reknit.weaver.project.FileTrees;
import dev.reknit.weaver.project.NamedLibrary;
import dev.reknit.weaver.project.ProjectInputs;
import dev.reknit.weaver.project.ProjectWeaver;
import dev.reknit.weaver.project.WeaveOptions;
import dev.reknit.weaver.project.WovenProject;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/** An application in the package {@code shop}, and the jar {@code org.parts:parts}. Runs share their store. */
final class LibraryProject {
    static final String LIBRARY = "org.parts:parts";

    private static final Pattern PUBLIC_CLASS = Pattern.compile("public (?:abstract |final )?class (\\w+)");
    private static final String IMPORTS = "import java.io.*; import java.util.*; import java.util.concurrent.atomic.*;";

    /** How the library is treated. The application is always woven. */
    enum Way {
        COPIED,
        BUILD,
        AGENT
    }

    final Path jar;
    final List<Path> otherJars = new ArrayList<>();
    final List<String> problems = new ArrayList<>();
    String report = "";

    private final Path folder;
    private Path unwoven;
    private String log = "";

    LibraryProject(Path folder, String... librarySources) throws IOException {
        this.folder = folder;
        this.unwoven = folder;
        this.jar = folder.resolve("parts-1.0.jar");
        pack(jar, FileTrees.classes(compile("package org.parts; ", librarySources)));
        addToJar("META-INF/maven/org.parts/parts/pom.properties", "version=1.0");
    }

    static void pack(Path jar, Map<String, byte[]> files) throws IOException {
        try (FileSystem zip = FileSystems.newFileSystem(jar, Map.of("create", "true"))) {
            write(zip.getPath("/"), files);
        }
    }

    private static void write(Path root, Map<String, byte[]> files) throws IOException {
        for (Map.Entry<String, byte[]> each : files.entrySet()) {
            Path file = root.resolve(each.getKey());
            Files.createDirectories(Objects.requireNonNull(file.getParent()));
            Files.write(file, each.getValue());
        }
    }

    LibraryProject addToJar(String path, String text) throws IOException {
        pack(jar, Map.of(path, text.getBytes(StandardCharsets.UTF_8)));
        return this;
    }

    /** Compiles the application. */
    LibraryProject application(String... sources) throws IOException {
        unwoven = compile("package shop; import dev.reknit.*; import org.parts.*; ", sources);
        return this;
    }

    Path compile(String head, String... sources) throws IOException {
        Path root = Files.createTempDirectory(folder, "sources");
        Path classes = Files.createDirectory(root.resolve("classes"));
        List<String> arguments = new ArrayList<>(
                List.of("-proc:none", "-nowarn", "-cp", join(dependencies()), "-d", classes.toString()));
        for (String each : sources) {
            MatchResult name = PUBLIC_CLASS.matcher(each).results().findFirst().orElseThrow();
            arguments.add(Files.writeString(root.resolve(name.group(1) + ".java"), head + IMPORTS + each)
                    .toString());
        }
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments.toArray(String[]::new)))
                .isZero();
        return classes;
    }

    private List<Path> dependencies() {
        return Stream.of(
                        Stream.of(jar),
                        otherJars.stream(),
                        ClassFolder.LIBRARIES.stream().map(Path::of))
                .flatMap(each -> each)
                .toList();
    }

    /** Weaves the application and some libraries as the plugins do, and returns the output folder. */
    Path build(NamedLibrary... libraries) throws IOException {
        WeaveOptions options = new WeaveOptions(List.of(), List.of(), List.of(), true, true, false);
        WovenProject woven = ProjectWeaver.weave(
                FileTrees.classes(unwoven),
                new ProjectInputs(folder, unwoven, dependencies(), List.of(), true, options, List.of(libraries)));
        assertThat(woven.failures()).isEmpty();
        report = woven.report().text();
        problems.clear();
        woven.report()
                .classes()
                .forEach(type -> type.problems().forEach(each -> problems.add(each.severity() + " " + each.line())));
        Map<String, byte[]> files = new TreeMap<>(FileTrees.classes(unwoven));
        files.putAll(woven.rewritten());
        files.putAll(woven.libraries());
        Path output = Files.createTempDirectory(folder, "output");
        write(output, files);
        return output;
    }

    NamedLibrary library() {
        return new NamedLibrary(LIBRARY, List.of(jar));
    }

    /** Weaves the program, runs {@code shop.Main} and returns its output. */
    List<String> run(Way way, String... options) throws IOException, InterruptedException {
        return switch (way) {
            case COPIED -> run(List.of(build()), options);
            case BUILD -> run(List.of(build(library())), options);
            case AGENT -> runByAgent("state=none,library=org.parts", options);
        };
    }

    List<String> runByAgent(String agentOptions, String... options) throws IOException, InterruptedException {
        return run(
                List.of(unwoven),
                Stream.concat(Stream.of(agent(agentOptions)), Stream.of(options))
                        .toArray(String[]::new));
    }

    static String agent(String options) {
        return "-javaagent:" + System.getProperty("reknit.libraries.agent") + "=" + options;
    }

    /** Runs {@code shop.Main} with some elements at the start of the class path. */
    List<String> run(List<Path> first, String... options) throws IOException, InterruptedException {
        Path out = folder.resolve("out.txt");
        Path err = folder.resolve("err.txt");
        Process process = ChildJvm.java()
                .options(options)
                .classPath(join(
                        Stream.concat(first.stream(), dependencies().stream()).toList()))
                .main("shop.Main", List.of())
                .directory(folder.toFile())
                .redirectOutput(out.toFile())
                .redirectError(err.toFile())
                .start();
        try {
            assertThat(process.waitFor(5, TimeUnit.MINUTES)).isTrue();
        } finally {
            process.destroyForcibly();
        }
        log = Files.readString(err);
        assertThat(process.exitValue()).as(Files.readString(out) + log).isZero();
        return Files.readAllLines(out);
    }

    /** Returns the stderr of the last run. */
    String log() {
        return log;
    }

    private static String join(List<Path> paths) {
        return paths.stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator));
    }
}
