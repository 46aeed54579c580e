package dev.reknit.releases;

import static org.awaitility.Awaitility.await;

import com.acme.released.Console;
import dev.reknit.launcher.ChildJvm;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A process that runs the {@link Console}. Closing it kills the process. */
final class Application implements AutoCloseable {
    private final Process process;
    private final Path log;

    /** Starts it in a folder. Settings are properties without the prefix {@code reknit.}. */
    Application(String classPath, Path folder, String... settings) throws IOException {
        ChildJvm jvm = ChildJvm.java()
                .classPath(classPath)
                .options(
                        // A quorum records absolute paths. This one is valid wherever a fixture is unpacked.
                        "-Duser.dir=/proc/self/cwd",
                        "-Dorg.postgresql.pgservicefile=" + Setup.SERVICE_FILE,
                        "-Dorg.slf4j.simpleLogger.log.org.apache.ratis=error",
                        "-Dreknit.store.default.segmentBytes=65536",
                        "-Dreknit.store.audit.segmentBytes=65536");
        Stream.of(settings).forEach(each -> jvm.options("-Dreknit." + each));
        log = Files.createTempFile(folder, "application", ".stderr");
        ProcessBuilder builder =
                jvm.main(Console.class).directory(folder.toFile()).redirectError(log.toFile());
        builder.environment().put("KEYS", "fixture = " + Base64.getEncoder().encodeToString(new byte[32]));
        process = builder.start();
        // A read from a pipe ignores interrupts, so a test's timeout would not end it.
        CompletableFuture.delayedExecutor(10, TimeUnit.MINUTES).execute(process::destroyForcibly);
    }

    /** Runs commands, and returns the result of the last. */
    String run(String... commands) throws IOException {
        String result = "";
        for (String each : commands) {
            send(each);
            result = receive();
        }
        return result;
    }

    /** Repeats a command until it has a result. */
    void awaitResult(String command, String result) {
        await(command).atMost(5, TimeUnit.MINUTES).until(() -> run(command), result::equals);
    }

    /** Shuts the process down cleanly, so that its successor at a site need not wait for a heartbeat. */
    void stop() throws IOException {
        process.outputWriter().close();
        process.onExit().join();
    }

    long pid() {
        return process.pid();
    }

    void send(String command) throws IOException {
        process.outputWriter().append(command).append('\n').flush();
    }

    String receive() throws IOException {
        StringJoiner result = new StringJoiner("\n");
        BufferedReader output = process.inputReader();
        for (String line = output.readLine(); !Console.END.equals(line); line = output.readLine()) {
            if (line == null) {
                throw new IOException("The application has exited:\n" + log());
            }
            result.add(line);
        }
        return result.toString();
    }

    String log() throws IOException {
        return Files.readString(log);
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
