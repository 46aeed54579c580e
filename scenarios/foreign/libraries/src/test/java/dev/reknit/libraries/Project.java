package dev.reknit.libraries;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.launcher.ChildJvm;
import dev.reknit.libraries.Program.Way;
import dev.reknit.weaver.project.ProjectInputs;
import dev.reknit.weaver.project.ProjectWeaver;
import dev.reknit.weaver.project.WeaveOptions;
import dev.reknit.weaver.project.WovenProject;
import java.io.File;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.springframework.boot.loader.tools.Library;
import org.springframework.boot.loader.tools.LibraryScope;
import org.springframework.boot.loader.tools.Repackager;

/**
 * A project of modules, each of which is compiled, woven one way, and packed into a jar. Projects in the same folder
 * share their store.
 */
final class Project {
    private static final Pattern HEAD =
            Pattern.compile("(?s)package ([\\w.]+);(.*?(?:^|\\s)(?:class|interface|record) (\\w+) [{ie<(].*)");
    private static final String CODECS = "META-INF/services/dev.reknit.runtime.encoding.StateCodec";
    private static final String IMPORTS = "import dev.reknit.*; import java.util.*; import java.util.concurrent.*;"
            + " import java.util.concurrent.atomic.*;";
    private static final List<Path> LIBRARIES = Stream.of(
                    System.getProperty("java.class.path").split(File.pathSeparator, -1))
            .filter(each -> !each.isEmpty())
            .map(each -> Path.of(each).toAbsolutePath())
            .toList();

    private final Way way;
    private final Path folder;
    private final List<Path> modules = new ArrayList<>();
    private final List<String> problems = new ArrayList<>();
    private final List<String> declared = new ArrayList<>();
    private final List<String> options = new ArrayList<>();
    private String codecs = "";
    private String settings = "";
    private String log = "";
    private boolean isVerified = true;
    private boolean isUndeclared;
    private boolean isBootJar;
    private String report = "";

    Project(Way way, Path folder) throws IOException {
        this.way = way;
        this.folder = Files.createDirectories(folder);
    }

    /** Registers a codec of the next module as a service. */
    Project codec(String name) {
        codecs += name + "\n";
        return this;
    }

    /** Sets the text of the {@code reknit.properties} that the builds of later modules see. */
    Project settings(String text) {
        settings = text;
        return this;
    }

    /** Adds options of the JVM to later runs. */
    Project options(String... more) {
        options.addAll(List.of(more));
        return this;
    }

    /** Gives the agent no option {@code state} unless a module declares it. */
    Project undeclared() {
        isUndeclared = true;
        return this;
    }

    /** Runs the last module as a Spring Boot jar that nests the others. The agent supplies the runtime. */
    Project asBootJar() {
        isBootJar = true;
        return this;
    }

    /** Returns the weave reports of the builds. */
    String report() {
        return report;
    }

    /** Runs without verification, as in production. */
    Project unverified() {
        isVerified = false;
        return this;
    }

    /** Adds a module that depends on all earlier ones. Each source is one file, and needs no common imports. */
    Project module(String... sources) throws IOException {
        return module(false, sources);
    }

    /** Adds a module; {@code isState} is the plugin's parameter, or the agent's option for the module's packages. */
    Project module(boolean isState, String... sources) throws IOException {
        Path root = Files.createTempDirectory(folder, "module");
        Path classes = Files.createDirectory(root.resolve("classes"));
        List<String> arguments =
                new ArrayList<>(List.of("-proc:none", "-nowarn", "-cp", join(classPath()), "-d", classes.toString()));
        for (String each : sources) {
            Matcher head = HEAD.matcher(each);
            assertThat(head.find()).as(each).isTrue();
            String text = "package " + head.group(1) + "; " + IMPORTS + head.group(2);
            arguments.add(Files.writeString(root.resolve(head.group(3) + ".java"), text)
                    .toString());
            if (isState) {
                declared.add("state=" + head.group(1) + ".*");
            }
        }
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments.toArray(String[]::new)))
                .isZero();
        SortedMap<String, byte[]> files = new TreeMap<>();
        for (Path each : Program.files(classes)) {
            files.put(classes.relativize(each).toString().replace(File.separatorChar, '/'), Files.readAllBytes(each));
        }
        if (!codecs.isEmpty()) {
            Files.createDirectories(classes.resolve(CODECS).getParent());
            Files.writeString(classes.resolve(CODECS), codecs);
        }
        if (!settings.isEmpty()) {
            Files.writeString(classes.resolve("reknit.properties"), settings);
        }
        if (way == Way.BUILD) {
            files.putAll(weave(files, classes, isState));
        }
        if (!codecs.isEmpty()) {
            files.put(CODECS, Files.readAllBytes(classes.resolve(CODECS)));
        }
        codecs = "";
        modules.add(pack(files, root.resolve("module.jar")));
        return this;
    }

    private Map<String, byte[]> weave(SortedMap<String, byte[]> files, Path classes, boolean isState)
            throws IOException {
        WeaveOptions weaving = new WeaveOptions(List.of(), List.of(), List.of(), true, true, false, isState);
        WovenProject woven =
                ProjectWeaver.weave(files, new ProjectInputs(folder, classes, classPath(), modules, true, weaving));
        assertThat(woven.failures()).isEmpty();
        woven.report()
                .classes()
                .forEach(type -> type.problems().forEach(each -> problems.add(each.severity() + " " + each.line())));
        report += woven.report().text();
        return woven.rewritten();
    }

    private static Path pack(Map<String, byte[]> files, Path jar) throws IOException {
        try (FileSystem zip = FileSystems.newFileSystem(jar, Map.of("create", "true"))) {
            for (Map.Entry<String, byte[]> each : files.entrySet()) {
                Path file = zip.getPath(each.getKey());
                Files.createDirectories(file.getParent());
                Files.write(file, each.getValue());
            }
        }
        return jar;
    }

    private Path bootJar(String main) throws IOException {
        Path jar = folder.resolve("boot.jar");
        Repackager repackager = new Repackager(modules.get(modules.size() - 1).toFile());
        repackager.setMainClass(main);
        repackager.repackage(jar.toFile(), to -> {
            for (int i = 0; i < modules.size() - 1; i++) {
                to.library(new Library(
                        i + ".jar", modules.get(i).toFile(), LibraryScope.COMPILE, null, false, false, true));
            }
        });
        return jar;
    }

    private List<Path> classPath() {
        return Stream.concat(modules.stream(), LIBRARIES.stream()).toList();
    }

    private static String join(List<Path> paths) {
        return paths.stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator));
    }

    /** Returns the errors and warnings of the builds, except the general advice to set {@code state}. */
    List<String> problems() {
        return problems.stream()
                .filter(each -> !each.contains("has mutable state of another module"))
                .toList();
    }

    /** Returns the stderr of the last run. */
    String log() {
        return log;
    }

    /** Runs a main class with verification and without fallback comparisons, and returns its output. */
    List<String> run(String main, String... arguments) throws IOException, InterruptedException {
        List<String> output = runDespiteErrors(main, arguments);
        assertThat(log).doesNotContain("SEVERE", "ERROR");
        return output;
    }

    /** As {@link #run}, for a program that may log errors. */
    List<String> runDespiteErrors(String main, String... arguments) throws IOException, InterruptedException {
        ChildJvm jvm = ChildJvm.java().classPath(join(isBootJar ? List.of(bootJar(main)) : classPath()));
        options.forEach(jvm::options);
        if (isVerified) {
            jvm.options("-Dreknit/verify=strict");
        }
        if (way == Way.AGENT) {
            jvm.options("-javaagent:" + System.getProperty("reknit.libraries.agent") + "="
                    + (declared.isEmpty() && !isUndeclared ? "state=none" : String.join(",", declared)));
        }
        Path out = folder.resolve("out.txt");
        Path err = folder.resolve("err.txt");
        Process process = jvm.main(
                        isBootJar ? "org.springframework.boot.loader.launch.JarLauncher" : main, List.of(arguments))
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
}
