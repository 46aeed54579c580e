package dev.reknit.costs;

import dev.reknit.launcher.ChildJvm;
import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.project.FileTrees;
import dev.reknit.weaver.project.NamedLibrary;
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
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/** The programs whose state is a library's object, compiled once and woven with or without their libraries. */
final class LibraryBuild {
    /** The classes in {@code src/test/resources/libraries} that create, edit and show an object of a library. */
    static final List<String> SUBJECTS =
            List.of("Quartz", "OrderBook", "Network", "Html", "Guava", "Commons", "Eclipse");

    /** The programs that make one small change in each call. */
    static final List<String> WORKLOADS = List.of("Jobs", "Exchange", "Routes");

    static final List<String> WORKLOAD_LIBRARIES = List.of(
            "org.quartz-scheduler:quartz",
            "exchange.core2:exchange-core",
            "exchange.core2:collections",
            "org.jgrapht:jgrapht-core");

    static final List<String> LIBRARIES = Stream.concat(
                    WORKLOAD_LIBRARIES.stream(),
                    Stream.of(
                            "org.jsoup:jsoup",
                            "com.google.guava:guava",
                            "org.apache.commons:commons-collections4",
                            "org.eclipse.collections:eclipse-collections"))
            .toList();

    private static final Path RESOURCES = Path.of("src/test/resources");
    private static final Pattern CREATED_TYPE = Pattern.compile("static (.+) create\\(");

    final Path unwoven;
    private final Path folder;
    private final List<Path> jars = Stream.of(
                    System.getProperty("java.class.path").split(File.pathSeparator, -1))
            .filter(each -> !each.isEmpty())
            .map(each -> Path.of(each).toAbsolutePath())
            .toList();

    /** Compiles the workloads, and a checkpointed facade for each given subject. */
    LibraryBuild(Path folder, List<String> subjects) throws IOException {
        this.folder = folder.toAbsolutePath();
        this.unwoven = Files.createDirectories(this.folder.resolve("unwoven"));
        List<String> arguments =
                new ArrayList<>(List.of("-proc:none", "-cp", classPath(unwoven), "-d", unwoven.toString()));
        FileTrees.list(RESOURCES.resolve("libraries")).values().stream()
                .map(Path::toString)
                .filter(each -> each.endsWith(".java"))
                .forEach(arguments::add);
        for (String each : List.of("Jobs", "Exchange", "library/Meter")) {
            arguments.add(RESOURCES.resolve("programs/" + each + ".java").toString());
        }
        arguments.add(Files.writeString(folder.resolve("Roads.java"), blockOfGuide("java jgrapht"))
                .toString());
        for (String each : subjects) {
            arguments.add(writeFacade(each).toString());
        }
        if (ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments.toArray(String[]::new)) != 0) {
            throw new IllegalStateException("The programs do not compile; see stderr");
        }
    }

    /** Returns the guide's first code block of a kind. */
    static String blockOfGuide(String kind) throws IOException {
        String page = Files.readString(Path.of("../../../docs/state/library-state.md"));
        return page.split("```" + kind + "\n", -1)[1].split("```", -1)[0];
    }

    /** Returns the output of the guide's program. */
    List<String> runGuide(Path classes) throws IOException, InterruptedException {
        return run(ChildJvm.java().classPath(classPath(classes)).main("Roads", List.of()), "log");
    }

    private Path writeFacade(String subject) throws IOException {
        Matcher type = CREATED_TYPE.matcher(Files.readString(RESOURCES.resolve("libraries/" + subject + ".java")));
        String facade = Files.readString(RESOURCES.resolve("libraries/Facade.template"))
                .replace("TYPE", type.results().findFirst().orElseThrow().group(1))
                .replace("DECLARATION ", subject.equals("Quartz") ? "@OwnsState " : "")
                .replace("NAME", subject);
        return Files.writeString(folder.resolve(subject + "Facade.java"), facade);
    }

    /** Weaves the programs as the plugins do, and returns the output folder. */
    Path weave(List<String> libraries) throws IOException {
        Map<String, byte[]> files = new TreeMap<>(FileTrees.classes(unwoven));
        WovenProject woven = ProjectWeaver.weave(
                FileTrees.classes(unwoven),
                new ProjectInputs(
                        folder,
                        unwoven,
                        jars,
                        List.of(),
                        true,
                        new WeaveOptions(List.of(), List.of(), List.of(), true, true, false),
                        libraries.stream().map(this::library).toList()));
        List<Problem> problems = woven.report().classes().stream()
                .flatMap(each -> each.problems().stream())
                .filter(each -> each.severity() == Problem.Severity.ERROR || libraries.contains(each.className()))
                .toList();
        if (!woven.failures().isEmpty() || !problems.isEmpty()) {
            throw new IllegalStateException("The programs cannot be woven: " + woven.failures() + problems);
        }
        files.putAll(woven.rewritten());
        files.putAll(woven.libraries());
        Path output = Files.createTempDirectory(folder, "woven");
        for (Map.Entry<String, byte[]> each : files.entrySet()) {
            Path file = output.resolve(each.getKey());
            Files.createDirectories(Objects.requireNonNull(file.getParent()));
            Files.write(file, each.getValue());
        }
        return output;
    }

    private NamedLibrary library(String name) {
        String place = name.replace('.', '/').replace(':', '/') + "/";
        return new NamedLibrary(
                name,
                jars.stream()
                        .filter(each ->
                                each.toString().replace(File.separatorChar, '/').contains(place))
                        .toList());
    }

    /** Returns a class path on which a folder precedes the jars. */
    String classPath(Path classes) {
        return Stream.concat(Stream.of(classes), jars.stream())
                .map(Path::toString)
                .collect(Collectors.joining(File.pathSeparator));
    }

    /** Returns a line for each call of each subject. */
    List<String> runSubjects(String classPath, int calls, long seed, boolean isTwin, String... options)
            throws IOException, InterruptedException {
        List<Object> arguments = new ArrayList<>(List.of(calls, (int) seed, isTwin));
        arguments.addAll(SUBJECTS);
        return run(ChildJvm.java().options(options).classPath(classPath).main("com.acme.Twins", arguments), "result");
    }

    /** Returns the cost of a call of each program, as {@link CostBuild#measure} does. */
    List<CostBuild.Cost> measure(Path classes, List<String> programs, int size, int millis)
            throws IOException, InterruptedException {
        List<Object> arguments = new ArrayList<>(List.of(millis));
        int items = millis == 0 ? 1 : 40; // Makes the first rounds short, since a call that copies is slow.
        programs.forEach(each -> arguments.addAll(List.of(each, size, items)));
        ProcessBuilder meter = ChildJvm.java()
                .shortLived(false)
                .options("-XX:+UseSerialGC", millis == 0 ? "-XX:TieredStopAtLevel=1" : "-Xbatch", "-Xms512m")
                .classPath(classPath(classes))
                .main("org.library.Meter", arguments);
        return run(meter, "costs").stream()
                .map(each -> each.split(" ", -1))
                .map(each ->
                        new CostBuild.Cost(items * Double.parseDouble(each[0]), items * Double.parseDouble(each[1])))
                .toList();
    }

    private List<String> run(ProcessBuilder program, String result) throws IOException, InterruptedException {
        Path directory = Files.createTempDirectory(folder, "run");
        Process process = program.directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("log").toFile())
                .start();
        try {
            if (!process.waitFor(20, TimeUnit.MINUTES) || process.exitValue() != 0) {
                throw new IllegalStateException(
                        "The program has failed: " + Files.readString(directory.resolve("log")));
            }
        } finally {
            process.destroyForcibly();
        }
        return Files.readAllLines(directory.resolve(result));
    }
}
