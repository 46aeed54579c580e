package dev.reknit.cli.command;

import dev.reknit.cli.exit.CannotException;
import dev.reknit.cli.process.LiveProcess;
import dev.reknit.runtime.metrics.AvailabilityHistory;
import dev.reknit.runtime.reliability.Lifetimes;
import dev.reknit.runtime.reliability.ReliabilityPlot;
import dev.reknit.runtime.reliability.ReliabilityReport;
import dev.reknit.runtime.view.Json;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code reknit reliability PID}. */
@Command(
        name = "reliability",
        mixinStandardHelpOptions = true,
        description = {
            "Reports the failures of guarded methods and pool instances in a running application, with their "
                    + "mean time between failures (MTBF), mean time to repair (MTTR), and availability."
        })
public final class ReliabilityCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Parameters(paramLabel = "PID", description = "The process id.")
    private long pid;

    @Option(
            names = "--hours",
            paramLabel = "N",
            defaultValue = "24",
            description = "The period for which the probability of no failure is estimated. Default: ${DEFAULT-VALUE}.")
    private double hours;

    @Option(
            names = "--confidence",
            paramLabel = "SHARE",
            defaultValue = "0.9",
            description = "The confidence level of the bounds. Default: ${DEFAULT-VALUE}.")
    private double confidence;

    @Option(names = "--last", paramLabel = "MINUTES", description = "Considers only the last 1 to 1440 minutes.")
    private @Nullable Long last;

    @Option(
            names = "--plot",
            paramLabel = "FOLDER",
            description = "Writes an SVG plot for each method, pool and instance.")
    private @Nullable Path plots;

    @Option(names = "--json", description = "Prints one JSON object.")
    private boolean json;

    @Override
    public Integer call() throws IOException {
        if (!(hours > 0 && hours < 1e9)) {
            throw new ParameterException(spec.commandLine(), "--hours is " + hours + "; it must be more than 0");
        }
        if (!(confidence > 0 && confidence < 1)) {
            throw new ParameterException(
                    spec.commandLine(), "--confidence is " + confidence + "; it must be between 0 and 1");
        }
        if (last != null && (last < 1 || last > TimeUnit.NANOSECONDS.toMinutes(AvailabilityHistory.LONGEST_WINDOW))) {
            throw new ParameterException(spec.commandLine(), "--last is " + last + "; it must be 1 to 1440");
        }
        List<Lifetimes> all;
        try (LiveProcess process = LiveProcess.of(pid)) {
            all = process.lifetimes(last);
        }
        if (all.isEmpty()) {
            throw new CannotException("Process " + pid
                    + " has no observations. A redundant field has them once it is called,"
                    + " and a guarded method while successes are counted, as during reknit top.");
        }
        Path folder = plots;
        if (folder != null) {
            Files.createDirectories(folder);
            for (Lifetimes each : all) {
                String name = each.subject().replaceAll("[^\\w.-]+", "_") + ".svg";
                Files.writeString(folder.resolve(name), ReliabilityPlot.svg(each.estimate(confidence), hours));
            }
        }
        PrintWriter out = spec.commandLine().getOut();
        ReliabilityReport report = new ReliabilityReport(all, confidence, hours);
        if (json) {
            out.println(Json.of(report.values()));
        } else {
            out.print(report.text());
            out.flush();
        }
        return 0;
    }
}
