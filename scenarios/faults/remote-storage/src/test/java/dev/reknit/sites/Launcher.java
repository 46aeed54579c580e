package dev.reknit.sites;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.condition.OS;

/** Runs the launcher of the unpacked distribution, which sees nothing of the test's class path. */
public record Launcher(Path script, Path directory, Map<String, String> variables) {
    static final Path HOME =
            Path.of("../../../distribution/target/reknit").toAbsolutePath().normalize();

    public static Launcher in(Path directory) {
        return new Launcher(
                HOME.resolve(OS.WINDOWS.isCurrentOs() ? "bin/reknit.cmd" : "bin/reknit"), directory, Map.of());
    }

    Launcher with(Map<String, String> others) {
        return new Launcher(script, directory, others);
    }

    /** Asserts the exit code, and returns stdout and stderr. */
    public String run(int code, Object... arguments) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(Stream.concat(Stream.of(script), Stream.of(arguments))
                .map(String::valueOf)
                .toList());
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().put("JAVA_OPTS", "-XX:TieredStopAtLevel=1");
        builder.environment().putAll(variables);
        Process process =
                builder.directory(directory.toFile()).redirectErrorStream(true).start();
        try {
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertThat(process.waitFor()).as(output).isEqualTo(code);
            return output;
        } finally {
            process.destroyForcibly();
        }
    }
}
