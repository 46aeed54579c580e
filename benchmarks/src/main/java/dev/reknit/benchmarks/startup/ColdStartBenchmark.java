package dev.reknit.benchmarks.startup;

import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import tools.jackson.databind.ObjectMapper;

/** Runs each contender of {@link FirstUse} in new processes, by turns, with only its own libraries. */
public final class ColdStartBenchmark {
    private static final String LOGGING = "slf4j-api|logback-";
    private static final String REKNIT =
            "reknit-(annotations|policies|state|store|backup|shipping|durable)|/(annotations|runtime/\\w+)/target/|caffeine";
    private static final String RESILIENCE4J = "resilience4j-(core|retry|circuitbreaker)";

    private static final String SUCCEEDS = "first call, succeeds";
    private static final String UNCONFIGURED = "first call without settings, succeeds";
    private static final String GUARD = "first call of a `Guard` without settings, succeeds";
    private static final String PRESET = "first call of `@Resilient` without settings, succeeds";
    private static final String FAILS = "first call, fails once";
    private static final String CACHED = "first call, fails once, AOT cache";
    private static final String STORE = "opening a store, and one durable change";

    private static final String CACHED_STORE = STORE + ", AOT cache";

    private ColdStartBenchmark() {}

    /**
     * One cell of the table.
     *
     * @param libraries a regular expression that matches the contender's class path entries
     * @param arguments the arguments for {@link FirstUse}
     * @param nanos the result of each round
     */
    public record Case(String use, String by, String libraries, List<String> arguments, List<Long> nanos) {
        private static Case of(String use, String by, String libraries, String... arguments) {
            return new Case(use, by, libraries, List.of(arguments), new ArrayList<>());
        }
    }

    /**
     * Runs the benchmark. The arguments are the JSON file to write, a directory for the stores, and the number of
     * rounds. The first round creates the stores. The calls have a settings file, unless their name says otherwise. A
     * fourth argument {@code aot} selects the cases with an AOT cache instead, which need JDK 25.
     */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        boolean cached = arguments.length > 3 && arguments[3].equals("aot");
        List<Case> cases = cached ? withCache() : withoutCache();
        Path directory =
                Files.createTempDirectory(Path.of(arguments[1]), "cold-start").toAbsolutePath();
        Path configured = Files.createDirectory(directory.resolve("configured"));
        Files.writeString(configured.resolve("reknit.properties"), "Retry/delay = 0\n");
        List<List<String>> options = new ArrayList<>();
        for (Case each : cases) {
            options.add(
                    cached
                            ? train(each, configured)
                            : List.of("-cp", String.join(File.pathSeparator, classPath(each))));
        }
        for (int round = 0; round < Integer.parseInt(arguments[2]); round++) {
            for (int i = 0; i < cases.size(); i++) {
                Case each = cases.get(i);
                boolean hasSettings = List.of(SUCCEEDS, FAILS, CACHED).contains(each.use());
                String printed = run(each, options.get(i), hasSettings ? configured : directory);
                each.nanos().add(Long.valueOf(printed.substring(printed.lastIndexOf('\n') + 1)));
            }
        }
        new ObjectMapper().writerWithDefaultPrettyPrinter().writeValue(new File(arguments[0]), cases);
    }

    private static List<Case> withCache() {
        return List.of(
                Case.of(CACHED, "Reknit", REKNIT, "Reknit", "1"),
                Case.of(CACHED, "Resilience4j", RESILIENCE4J, "Resilience4j", "1"),
                Case.of(CACHED, "Failsafe", "/failsafe-", "Failsafe", "1"),
                Case.of(CACHED_STORE, "Reknit", REKNIT, "Reknit store", "0"),
                Case.of(CACHED_STORE, "H2", "/h2-", "H2", "0"),
                Case.of(CACHED_STORE, "SQLite", "sqlite-jdbc", "SQLite", "0"));
    }

    private static List<Case> withoutCache() {
        return List.of(
                Case.of(SUCCEEDS, "Reknit", REKNIT, "Reknit", "0"),
                Case.of(SUCCEEDS, "Resilience4j", RESILIENCE4J, "Resilience4j", "0"),
                Case.of(SUCCEEDS, "Failsafe", "/failsafe-", "Failsafe", "0"),
                Case.of(UNCONFIGURED, "Reknit", REKNIT, "Reknit", "0"),
                Case.of(GUARD, "Reknit", REKNIT, "Reknit guard", "0"),
                Case.of(PRESET, "Reknit", REKNIT, "Reknit preset", "0"),
                Case.of(FAILS, "Reknit", REKNIT, "Reknit", "1"),
                Case.of(FAILS, "Resilience4j", RESILIENCE4J, "Resilience4j", "1"),
                Case.of(FAILS, "Failsafe", "/failsafe-", "Failsafe", "1"),
                Case.of(STORE, "Reknit", REKNIT, "Reknit store", "0"),
                Case.of(STORE, "H2", "/h2-", "H2", "0"),
                Case.of(STORE, "SQLite", "sqlite-jdbc", "SQLite", "0"));
    }

    /** Creates the AOT cache of a case in a training run, and returns the options that use it. */
    private static List<String> train(Case measured, Path directory) throws IOException, InterruptedException {
        Path files = Files.createTempDirectory(directory, measured.by());
        List<String> jars = new ArrayList<>();
        for (String each : classPath(measured)) {
            // The cache holds only classes from jars.
            jars.add(Files.isDirectory(Path.of(each)) ? pack(each, files.resolve(jars.size() + ".jar")) : each);
        }
        String classPath = String.join(File.pathSeparator, jars);
        Path cache = files.resolve("first-use.aot");
        run(measured, List.of("-cp", classPath), directory); // Leaves a store for the training run to recover.
        run(
                measured,
                List.of(
                        "-XX:AOTCacheOutput=" + cache,
                        "-Xlog:aot=error",
                        "-Dreknit/trainingRun=real",
                        "-cp",
                        classPath),
                directory);
        // With this mode, a process fails if it cannot use the cache.
        return List.of("-XX:AOTMode=on", "-XX:AOTCache=" + cache, "-cp", classPath);
    }

    private static String pack(String folder, Path jar) {
        ToolProvider tool = ToolProvider.findFirst("jar").orElseThrow();
        if (tool.run(System.out, System.err, "-cf", jar.toString(), "-C", folder, ".") != 0) {
            throw new IllegalStateException("cannot write " + jar);
        }
        return jar.toString();
    }

    /** Returns the output of a new process. */
    private static String run(Case measured, List<String> options, Path directory)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(options);
        command.add(FirstUse.class.getName());
        command.addAll(measured.arguments());
        ProcessBuilder builder = new ProcessBuilder(command).directory(directory.toFile());
        // Reknit would read the environment variables of run.sh as configuration.
        builder.environment().keySet().removeIf(each -> each.startsWith("REKNIT_BENCH_"));
        Process process = builder.redirectError(Redirect.INHERIT).start();
        String printed = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        if (process.waitFor() != 0) {
            throw new IllegalStateException("exit code " + process.exitValue() + " of " + String.join(" ", command));
        }
        return printed;
    }

    private static List<String> classPath(Case measured) {
        Pattern wanted = Pattern.compile(LOGGING + "|" + measured.libraries());
        Stream<String> libraries = Stream.of(
                        System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(each ->
                        wanted.matcher(each.replace(File.separatorChar, '/')).find());
        return Stream.concat(Stream.of(StartupJars.location(FirstUse.class).toString()), libraries)
                .toList();
    }
}
