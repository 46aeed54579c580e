package dev.reknit.samples.twophase;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A child JVM that has the same class path as this JVM, and exchanges lines of text with it. */
final class Child {
    private final Process process;

    /** @param arguments options of the JVM, the main class and its arguments */
    Child(String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path")));
        command.addAll(List.of(arguments));
        process = new ProcessBuilder(command).start();
        Thread log = new Thread(this::copyLog);
        log.setDaemon(true);
        log.start();
    }

    private void copyLog() {
        try {
            process.getErrorStream().transferTo(System.err);
        } catch (IOException killed) {
            // The child process has no more output to log.
        }
    }

    String ask(String command) throws IOException {
        process.getOutputStream().write((command + "\n").getBytes(StandardCharsets.UTF_8));
        process.getOutputStream().flush();
        return readLine();
    }

    String readLine() throws IOException {
        String line = process.inputReader(StandardCharsets.UTF_8).readLine();
        if (line == null) {
            throw new IOException("Process " + process.pid() + " has exited. See its log above");
        }
        return line;
    }

    /** Sends SIGKILL, and waits until the process has ended. */
    void kill() {
        Process _ = process.destroyForcibly().onExit().join();
    }
}
