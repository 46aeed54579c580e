package dev.reknit.platforms;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.launcher.ChildJvm;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Runs programs with the agent in one working directory, and kills them when it is closed. */
final class Programs implements AutoCloseable {
    static final Path ROOT = Path.of("../../..").toAbsolutePath().normalize();
    private static final Path AGENT = ROOT.resolve("agent/target/reknit-agent.jar");

    private final Path folder;
    private final List<Process> started = new ArrayList<>();

    Programs(Path folder) {
        this.folder = folder;
    }

    /** Starts a JVM. The arguments are its options, a class or a source file, and the arguments of the program. */
    Process start(String... arguments) throws IOException {
        Process process = ChildJvm.java()
                .options("-javaagent:" + AGENT)
                .onClassPath(List.of(arguments))
                .directory(folder.toFile())
                .redirectError(stderr(started.size()).toFile())
                .start();
        started.add(process);
        return process;
    }

    /** Sends a line to a program, and returns its answer. */
    String ask(Process process, String line) throws IOException {
        process.outputWriter().append(line).append('\n').flush();
        return nextLine(process);
    }

    String nextLine(Process process) throws IOException {
        String line = process.inputReader().readLine();
        StringBuilder errors = new StringBuilder();
        for (int i = 0; line == null && i < started.size(); i++) {
            errors.append("\nProgram " + i + ":\n").append(Files.readString(stderr(i), StandardCharsets.ISO_8859_1));
        }
        assertThat(line).as("%s", errors).isNotNull();
        return line;
    }

    private Path stderr(int number) {
        return folder.resolve("stderr-" + number);
    }

    static void kill(Process process) {
        process.destroyForcibly().onExit().join();
    }

    @Override
    public void close() {
        started.forEach(Programs::kill);
    }
}
