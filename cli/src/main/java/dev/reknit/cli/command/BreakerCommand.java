package dev.reknit.cli.command;

import dev.reknit.cli.process.LiveProcess;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code reknit breaker PID NAME open}. */
@Command(
        name = "breaker",
        mixinStandardHelpOptions = true,
        description = "Forces or resets a circuit breaker of a running application. `status` lists the"
                + " breakers. A breaker appears with its first call, or at the start for a Spring bean; per-key and"
                + " per-instance breakers are not listed.")
public final class BreakerCommand implements Callable<Integer> {
    /** The target states, each with its JMX operation. */
    enum State {
        OPEN("forceOpen"),
        CLOSED("forceClosed"),
        DISABLED("disable"),
        RESET("reset");

        private final String operation;

        State(String operation) {
            this.operation = operation;
        }
    }

    @Spec
    private CommandSpec spec;

    @Parameters(index = "0", paramLabel = "PID", description = "The process id.")
    private long pid;

    @Parameters(index = "1", paramLabel = "NAME", description = "The breaker, such as 'Prices.fetch(String)'.")
    private String name = "";

    @Parameters(
            index = "2",
            paramLabel = "STATE",
            description = "${COMPLETION-CANDIDATES}: reject all calls, admit all, admit all without recording, or"
                    + " resume normal operation.")
    private State state = State.RESET;

    @Override
    public Integer call() throws IOException {
        try (LiveProcess process = LiveProcess.of(pid)) {
            process.operate("CircuitBreaker", name, state.operation);
            List<String> now = process.beans("CircuitBreaker", "State").getOrDefault(name, List.of(""));
            spec.commandLine().getOut().println(name + " " + now.get(0));
            return 0;
        }
    }
}
