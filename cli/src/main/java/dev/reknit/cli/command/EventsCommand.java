package dev.reknit.cli.command;

import dev.reknit.cli.process.LiveProcess;
import java.io.IOException;
import java.io.PrintWriter;
import java.rmi.RemoteException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code reknit events PID --follow}. */
@Command(
        name = "events",
        mixinStandardHelpOptions = true,
        description = "Shows the latest events of a running application. Recording starts the first time this"
                + " command is run.")
public final class EventsCommand implements Callable<Integer> {
    private static final long PAUSE_MILLIS = 500;

    @Spec
    private CommandSpec spec;

    @Parameters(paramLabel = "PID", description = "The process id.")
    private long pid;

    @Option(
            names = {"-f", "--follow"},
            description = "Follows new events until the application exits or this command is interrupted.")
    private boolean follow;

    @Override
    public Integer call() throws IOException, InterruptedException {
        PrintWriter out = spec.commandLine().getOut();
        try (LiveProcess process = LiveProcess.of(pid)) {
            long latest = print(process.eventsAfter(0), out);
            if (latest == 0) {
                spec.commandLine().getErr().println("No events yet; the application records them from now on.");
            }
            while (follow) {
                TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
                latest = print(process.eventsAfter(latest), out);
            }
        } catch (RemoteException gone) {
            spec.commandLine().getErr().println("Process " + pid + " has ended.");
        }
        return 0;
    }

    private static long print(List<String> lines, PrintWriter out) {
        lines.stream().skip(1).forEach(out::println);
        out.flush();
        return Long.parseLong(lines.get(0));
    }
}
