package dev.reknit.scenarios.console;

import dev.reknit.cli.Reknit;
import dev.reknit.launcher.ChildJvm;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** An application or a console in a process of its own. */
record Jvm(Process process, Path log) implements AutoCloseable {
    static Jvm start(Path folder, String... arguments) throws IOException {
        Path log = Files.createTempFile(folder, "stderr", ".log");
        return new Jvm(
                ChildJvm.java()
                        .options("-Xmx512m", "-Djava.rmi.server.hostname=127.0.0.1")
                        .onClassPath(List.of(arguments))
                        .directory(folder.toFile())
                        .redirectError(log.toFile())
                        .start(),
                log);
    }

    /** Starts a console, whose first line is its address. */
    static Jvm console(Path folder, Object... arguments) throws IOException {
        return start(
                folder,
                Stream.concat(Stream.of("dev.reknit.cli.Reknit", "console"), Stream.of(arguments))
                        .map(Object::toString)
                        .toArray(String[]::new));
    }

    /** Lets a shell parse a command line, runs {@code reknit} with the resulting words, and returns its output. */
    static String paste(String line) throws IOException {
        Process shell = new ProcessBuilder("bash", "-c", "reknit() { printf '%s\\0' \"$@\"; }; " + line).start();
        String[] words = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8).split("\0");
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text);
        if (Reknit.run(out, out, words) != 0) {
            throw new AssertionError(line + " has failed: " + text);
        }
        return text.toString();
    }

    String readLine() throws IOException {
        String line = process.inputReader().readLine();
        if (line == null) {
            throw new AssertionError("The process has ended: " + Files.readString(log));
        }
        return line;
    }

    String ask(String line) throws IOException {
        process.outputWriter().append(line).append('\n').flush();
        return readLine();
    }

    void signal(String name) throws IOException, InterruptedException {
        ChildJvm.signal(process, name);
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
