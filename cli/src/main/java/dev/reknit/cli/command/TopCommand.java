package dev.reknit.cli.command;

import dev.reknit.cli.exit.CannotException;
import dev.reknit.cli.process.LiveProcess;
import dev.reknit.cli.text.Table;
import dev.reknit.cli.text.Texts;
import java.io.IOException;
import java.io.PrintWriter;
import java.rmi.RemoteException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code reknit top PID}. */
@Command(
        name = "top",
        mixinStandardHelpOptions = true,
        description = {
            "Shows the methods of a running application that fail and retry most, every second.",
            "First-attempt successes are counted while it runs."
        })
public final class TopCommand implements Callable<Integer> {
    private static final String[] NUMBERS = {"Returned", "Thrown", "Retries", "Fallbacks"};
    private static final int MAX_ROWS = 16;
    private static final String CLEAR_SCREEN = "\033[H\033[J";

    @Spec
    private CommandSpec spec;

    @Parameters(paramLabel = "PID", description = "The process id.")
    private long pid;

    @Option(
            names = "--times",
            paramLabel = "N",
            description = "The number of updates; by default, runs until interrupted.")
    private long times = Long.MAX_VALUE;

    /** The changes of a method's counters since the previous reading. */
    private record Row(String method, long[] changes) {
        long troubles() {
            return changes[1] + changes[2] + changes[3];
        }
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        try (LiveProcess process = LiveProcess.of(pid)) {
            boolean begun = process.countSuccesses(true);
            // A shutdown hook is needed because Ctrl-C skips finally blocks.
            Thread restore = new Thread(() -> stopCounting(process, begun));
            Runtime.getRuntime().addShutdownHook(restore);
            try {
                watch(process);
            } finally {
                stopCounting(process, begun);
                Runtime.getRuntime().removeShutdownHook(restore);
            }
            return 0;
        } catch (RemoteException gone) {
            spec.commandLine().getErr().println("Process " + pid + " has ended.");
            return 0;
        }
    }

    private void watch(LiveProcess process) throws IOException, InterruptedException {
        long since = System.nanoTime();
        Map<String, List<String>> before = process.beans("Method", NUMBERS);
        if (before.isEmpty()) {
            throw new CannotException("Process " + pid + " has no method that Reknit guards, or none was called.");
        }
        for (long i = 0; i < times; i++) {
            TimeUnit.SECONDS.sleep(1);
            long until = System.nanoTime();
            Map<String, List<String>> now = process.beans("Method", NUMBERS);
            print(rows(before, now), (until - since) / 1e9, process.beans("CircuitBreaker", "State"));
            before = now;
            since = until;
        }
    }

    private static void stopCounting(LiveProcess process, boolean begun) {
        try {
            if (begun) {
                process.countSuccesses(false);
            }
        } catch (IOException gone) {
            // The failure is ignored, because counting need not be disabled in a process that has ended.
        }
    }

    private static List<Row> rows(Map<String, List<String>> before, Map<String, List<String>> now) {
        List<Row> rows = new ArrayList<>();
        now.forEach((method, values) -> {
            List<String> earlier = before.getOrDefault(method, List.of("0", "0", "0", "0"));
            long[] changes = new long[NUMBERS.length];
            for (int i = 0; i < changes.length; i++) {
                changes[i] = number(values.get(i)) - number(earlier.get(i));
            }
            rows.add(new Row(method, changes));
        });
        rows.sort(Comparator.comparingLong(Row::troubles)
                .thenComparingLong(each -> each.changes[0])
                .reversed());
        return rows;
    }

    /** Parses an attribute. One that could not be read is empty, and counts as 0. */
    private static long number(String value) {
        return value.isEmpty() ? 0 : Long.parseLong(value);
    }

    private void print(List<Row> rows, double seconds, Map<String, List<String>> breakers) {
        PrintWriter out = spec.commandLine().getOut();
        if (times > 1 && spec.commandLine().getColorScheme().ansi().enabled()) {
            out.print(CLEAR_SCREEN);
        }
        Table table = new Table("METHOD", ">RETURNED/S", ">THROWN/S", ">RETRIES/S", ">FALLBACKS/S");
        for (Row each : rows.subList(0, Math.min(rows.size(), MAX_ROWS))) {
            Stream<String> rates = LongStream.of(each.changes)
                    .mapToObj(change -> String.format(Locale.ROOT, "%.1f", change / seconds));
            table.add(Stream.concat(Stream.of(Texts.plain(each.method)), rates).toArray(String[]::new));
        }
        table.print(out);
        if (rows.size() > MAX_ROWS) {
            out.println("and " + (rows.size() - MAX_ROWS) + " more methods");
        }
        breakers.forEach((name, state) -> {
            if (!state.contains("CLOSED")) {
                out.println("breaker " + Texts.plain(name) + " is " + state.get(0));
            }
        });
        out.println();
        out.flush();
    }
}
