package dev.reknit.samples.booking;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.launcher.ChildJvm;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;

/** One process of the service, on a free loopback port. */
final class Instance implements AutoCloseable {
    /** The classes of the sample, as Maven has built them. */
    static final Path BUILT = Path.of("target", "classes").toAbsolutePath();

    private static final Pattern STARTED = Pattern.compile("(?s)started on port (\\d+) .*Started Application");

    private final Path log;
    private final Process process;

    /** Launches the service in a folder, and does not wait for it. */
    Instance(Path classes, Path folder, Map<String, String> variables, List<String> arguments) throws IOException {
        log = Files.createTempFile(folder, "service", ".log");
        ProcessBuilder builder = ChildJvm.java()
                .classPath(classes + File.pathSeparator + libraries())
                .main(Application.class.getName(), arguments);
        builder.command().add("--server.port=0");
        builder.environment().putAll(variables);
        process = builder.directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
    }

    /** Returns the class path of the service's dependencies. */
    static String libraries() throws IOException {
        return Files.readString(Path.of("target", "libraries.txt"));
    }

    /** Waits until the service has started or exited, and returns whether it runs. */
    boolean awaitStart() {
        Awaitility.await()
                .atMost(Duration.ofMinutes(5))
                .until(() -> !process.isAlive() || STARTED.matcher(log()).find());
        return process.isAlive();
    }

    /** Waits until the service has started, and returns its URL. */
    String url() throws IOException {
        awaitStart();
        Matcher started = STARTED.matcher(log());
        assertThat(started.find()).as(log()).isTrue();
        return "http://127.0.0.1:" + started.group(1);
    }

    String log() throws IOException {
        return new String(Files.readAllBytes(log), StandardCharsets.UTF_8);
    }

    /** Shuts the service down cleanly. */
    void stop() {
        process.destroy();
        process.onExit().join();
    }

    void kill() {
        process.destroyForcibly().onExit().join();
    }

    @Override
    public void close() {
        kill();
    }
}
