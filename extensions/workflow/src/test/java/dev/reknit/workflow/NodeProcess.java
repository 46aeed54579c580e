package dev.reknit.workflow;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.launcher.ChildJvm;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** The test's side of a {@link WorkflowNode}. */
public final class NodeProcess {
    private final Process process;
    private final PrintStream input;
    private final List<String> output = new CopyOnWriteArrayList<>();
    private final Thread reader;

    /** Starts a JVM with options, a main class and its arguments. */
    public NodeProcess(String classPath, List<String> arguments) throws IOException {
        process = ChildJvm.java()
                .classPath(classPath)
                .onClassPath(arguments)
                .redirectErrorStream(true)
                .start();
        input = new PrintStream(process.getOutputStream(), true, StandardCharsets.UTF_8);
        reader = new Thread(() -> process.inputReader().lines().forEach(output::add));
        reader.start();
    }

    /** Sends commands without waiting for them. */
    public void send(String... commands) {
        Stream.of(commands).forEach(input::println);
    }

    /** Sends a command for a key, and returns its outcome. */
    public String ask(String command) {
        String prefix = "outcome " + command.split(" ", -1)[1] + " ";
        int earlier = lines(prefix).size();
        send(command);
        return await(prefix, earlier + 1).get(earlier);
    }

    /** Waits for some lines with a prefix, and returns them without it. */
    public List<String> await(String prefix, int count) {
        StoreFixture.until(() -> lines(prefix).size() >= count
                || !reader.isAlive()
                || Thread.currentThread().isInterrupted());
        assertThat(lines(prefix)).as("%s in %s", prefix, output).hasSizeGreaterThanOrEqualTo(count);
        return lines(prefix);
    }

    /** Waits for a condition, and fails if the process ends first. */
    public void until(BooleanSupplier condition) {
        StoreFixture.until(() -> {
            assertThat(reader.isAlive() && !Thread.currentThread().isInterrupted())
                    .as("still running, with the output %s", output)
                    .isTrue();
            return condition.getAsBoolean();
        });
    }

    List<String> lines(String prefix) {
        String start = WorkflowNode.MARK + prefix;
        return output.stream()
                .filter(each -> each.startsWith(start))
                .map(each -> each.substring(start.length()))
                .toList();
    }

    /** Kills it as {@code kill -9} does, and reads the rest of its output. */
    public void kill() throws InterruptedException {
        process.toHandle().destroyForcibly();
        process.waitFor();
        reader.join();
    }
}
