package dev.reknit.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.launcher.ChildJvm;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Runs the main method of a test class as an application would run: without the other test classes, whose service files
 * add a policy, and without the build's environment variables, some of which count as configuration.
 */
final class NewJvm {
    /** The folder on the class path, within the working directory. */
    static final String CLASSES = "classes";

    private NewJvm() {}

    /** Returns the output of the process, which must succeed. */
    static String run(
            Path directory, Map<String, String> variables, List<String> options, Class<?> main, String argument)
            throws Exception {
        ProcessBuilder builder = ChildJvm.java()
                .options(options)
                .classPath(classPath(directory.resolve(CLASSES), main))
                .main(main, argument);
        builder.environment().keySet().retainAll(List.of("LANG", "LC_ALL", "SystemRoot"));
        builder.environment().putAll(variables);
        Path log = directory.resolve("output.log");
        Process process = builder.directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            boolean ended = process.waitFor(2, TimeUnit.MINUTES);
            String output = Files.readString(log, StandardCharsets.UTF_8);
            assertThat(ended && process.exitValue() == 0).as(output).isTrue();
            return output;
        } finally {
            process.destroyForcibly();
        }
    }

    private static String classPath(Path own, Class<?> main) throws Exception {
        Path tests =
                Path.of(main.getProtectionDomain().getCodeSource().getLocation().toURI());
        String folder = main.getPackageName().replace('.', '/');
        copy(tests.resolve(folder), main.getSimpleName() + "*.class", own.resolve(folder));
        List<String> entries = new ArrayList<>();
        for (String each : System.getProperty("java.class.path").split(File.pathSeparator)) {
            entries.add(Path.of(each).equals(tests) ? own.toString() : each);
        }
        return String.join(File.pathSeparator, entries);
    }

    private static void copy(Path from, String glob, Path to) throws IOException {
        Files.createDirectories(to);
        try (DirectoryStream<Path> files = Files.newDirectoryStream(from, glob)) {
            for (Path each : files) {
                Files.write(to.resolve(each.getFileName()), Files.readAllBytes(each));
            }
        }
    }
}
