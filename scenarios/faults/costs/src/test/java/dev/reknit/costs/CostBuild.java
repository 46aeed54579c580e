package dev.reknit.costs;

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
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/** The programs, built with the release on the class path. The package {@code org.library} is never woven. */
final class CostBuild {
    private static final Path SOURCES = Path.of("src/test/resources/programs");

    enum Mode {
        UNWOVEN,
        CHECKPOINTED,
        /** The checkpointed methods are journaled instead, and do not wait for the disk. */
        DURABLE
    }

    /** The calling thread's CPU time and allocation for one item. */
    record Cost(double nanos, double bytes) {}

    private final Path folder;
    private final Path classes;
    private final List<Path> libraries = new ArrayList<>();

    CostBuild(Path folder, Mode mode) throws IOException {
        this.folder = folder.toAbsolutePath();
        this.classes = Files.createDirectories(this.folder.resolve("classes"));
        libraries.add(Files.createDirectories(this.folder.resolve("library")));
        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .filter(each -> !each.isEmpty())
                .forEach(each -> libraries.add(Path.of(each).toAbsolutePath()));
        compile(mode);
        Files.move(classes.resolve("org"), folder.resolve("library/org"));
        if (mode != Mode.UNWOVEN) {
            weave();
        }
    }

    private void compile(Mode mode) throws IOException {
        List<String> arguments = new ArrayList<>(List.of("-proc:none", "-cp", classPath(), "-d", classes.toString()));
        files(SOURCES.resolve("library")).forEach(each -> arguments.add(each.toString()));
        for (CostProgram each : CostProgram.values()) {
            Path source = SOURCES.resolve(each.className + ".java");
            if (mode != Mode.DURABLE) {
                arguments.add(source.toString());
            } else if (each.canBeDurable()) {
                String durable = Files.readString(source)
                        .replace("@Checkpointed", "@Journaled(durability = Durability.ASYNC)")
                        .replace("public class", "@Checkpointed(recoverFinals = true) public class");
                arguments.add(Files.writeString(folder.resolve(source.getFileName()), durable)
                        .toString());
            }
        }
        if (ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments.toArray(String[]::new)) != 0) {
            throw new IllegalStateException("The programs do not compile; see stderr");
        }
    }

    private void weave() throws IOException {
        SortedMap<String, byte[]> files = new TreeMap<>();
        for (Path each : files(classes)) {
            files.put(classes.relativize(each).toString().replace(File.separatorChar, '/'), Files.readAllBytes(each));
        }
        WeaveOptions options = new WeaveOptions(List.of(), List.of(), List.of(), true, true, false);
        WovenProject woven =
                ProjectWeaver.weave(files, new ProjectInputs(folder, classes, libraries, List.of(), true, options));
        List<Problem> errors = woven.report().classes().stream()
                .flatMap(each -> each.problems().stream())
                .filter(each -> each.severity() == Problem.Severity.ERROR)
                .toList();
        if (!woven.failures().isEmpty() || !errors.isEmpty()) {
            throw new IllegalStateException("The programs cannot be woven: " + woven.failures() + errors);
        }
        for (Map.Entry<String, byte[]> each : woven.rewritten().entrySet()) {
            Path file = classes.resolve(each.getKey());
            Files.createDirectories(file.getParent());
            Files.write(file, each.getValue());
        }
    }

    /**
     * Runs programs in a new JVM, at a multiple of their small sizes.
     *
     * @param millis the CPU time for each program; with 0, it runs a fixed number of steps, without the optimizing compiler
     */
    Map<CostProgram, Cost> measure(List<CostProgram> programs, int factor, int millis)
            throws IOException, InterruptedException {
        List<Object> arguments = new ArrayList<>(List.of(millis));
        for (CostProgram each : programs) {
            int size = each.smallSize * factor;
            arguments.addAll(List.of(each.className, size, each.growth == CostProgram.Growth.STATE ? 1 : size));
        }
        Path directory = Files.createTempDirectory(folder, "run");
        Process process = ChildJvm.java()
                .shortLived(false)
                .options("-XX:+UseSerialGC", millis == 0 ? "-XX:TieredStopAtLevel=1" : "-Xbatch", "-Xms512m")
                .classPath(classPath())
                .main("org.library.Meter", arguments)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("log").toFile())
                .start();
        try {
            if (!process.waitFor(10, TimeUnit.MINUTES) || process.exitValue() != 0) {
                throw new IllegalStateException(programs + " failed: " + Files.readString(directory.resolve("log")));
            }
        } finally {
            process.destroyForcibly();
        }
        List<String> lines = Files.readAllLines(directory.resolve("costs"));
        Map<CostProgram, Cost> costs = new EnumMap<>(CostProgram.class);
        for (int i = 0; i < programs.size(); i++) {
            String[] figures = lines.get(i).split(" ", -1);
            costs.put(programs.get(i), new Cost(Double.parseDouble(figures[0]), Double.parseDouble(figures[1])));
        }
        return costs;
    }

    private String classPath() {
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
