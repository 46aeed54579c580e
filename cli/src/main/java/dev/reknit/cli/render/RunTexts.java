package dev.reknit.cli.render;

import dev.reknit.cli.exit.CannotException;
import dev.reknit.cli.location.StoreLocation;
import dev.reknit.cli.text.Texts;
import dev.reknit.workflow.RunState;
import dev.reknit.workflow.internal.operator.Operations;
import dev.reknit.workflow.internal.operator.Remedies;
import dev.reknit.workflow.internal.store.RunReader;
import dev.reknit.workflow.internal.store.RunReader.Activity;
import dev.reknit.workflow.internal.store.RunReader.Report;
import dev.reknit.workflow.internal.store.RunReader.Run;
import dev.reknit.workflow.internal.store.RunReader.Summary;
import java.nio.file.Path;
import java.util.List;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Describes the activity of a run, or why it has stopped, for the command line and the console. */
public final class RunTexts {
    private static final int MAX_NAMES = 10;

    private RunTexts() {}

    /** Returns the situation of a run, with times in the given format. */
    public static String detail(Summary summary, LongFunction<String> time) {
        Run run = summary.run();
        if (run.state().hasEnded() || run.state() == RunState.BLOCKED) {
            return withMessage(run.reason(), summary);
        }
        String until = summary.until() == 0 ? "" : " until " + time.apply(summary.until());
        String activity = switch (summary.activity()) {
            case QUEUED -> "queued since " + time.apply(run.due());
            case STRANDED -> "has no live owner";
            case SLEEPING -> run.state() == RunState.WAITING && !until.isEmpty() ? until.strip() : "in a sleep" + until;
            case RECEIVING ->
                (summary.step().isEmpty() ? "for a child run" : "for the message " + summary.step()) + until;
            case RETRYING ->
                "attempt " + summary.attempt() + " of " + summary.step() + " has failed"
                        + (summary.until() == 0 ? "" : ", next " + time.apply(summary.until()));
            case EXECUTING, NONE -> until.strip();
        };
        return Stream.of(
                        run.cancelled() ? "cancellation requested" : "",
                        activity,
                        summary.stepSince() == 0
                                ? ""
                                : "in " + summary.step() + " since " + time.apply(summary.stepSince()),
                        summary.owner().isEmpty() ? "" : "in " + summary.owner(),
                        summary.activity() == Activity.RETRYING ? exception(summary) : summary.message())
                .filter(each -> !each.isEmpty())
                .collect(Collectors.joining("; "));
    }

    /** Returns the class and message of the latest exception. */
    static String exception(Summary summary) {
        return withMessage(summary.error(), summary);
    }

    private static String withMessage(String text, Summary summary) {
        return summary.message().isEmpty() ? text : text + ": " + summary.message();
    }

    /** Returns the report of a run, or fails with a message that names the run. */
    public static Report report(RunReader runs, String name, String key) {
        Report report = runs.report(name, key);
        if (report == null) {
            List<RunReader.Unread> unread = runs.unread(name, key);
            String names = unread.stream()
                    .map(each -> Texts.plain(each.name()))
                    .distinct()
                    .limit(MAX_NAMES)
                    .collect(Collectors.joining(", "));
            throw new CannotException("There is no run " + label(name, key) + ". It may have ended and expired."
                    + (unread.isEmpty()
                            ? ""
                            : " Unread messages for that key: " + unread.size() + " (" + names + ")."));
        }
        return report;
    }

    /** Returns the situation of the first few children for which a run waits. */
    public static List<Summary> awaitedChildren(RunReader runs, Report parent) {
        return Operations.awaitedChildren(parent).stream()
                .flatMap(each -> Stream.ofNullable(runs.report(each.name(), each.key())))
                .map(Report::summary)
                .toList();
    }

    /** Returns the beginning of the commands for the runs of a store, given the options for its keys. */
    public static String commandPrefix(StoreLocation place, List<String> keys) {
        Path folder = place.pathIfAny();
        String where =
                folder == null ? place.forCommand() : folder.toAbsolutePath().toString();
        return Remedies.prefix(Stream.concat(Stream.of(where), keys.stream()).toList());
    }

    /** Returns the beginning of the commands for the runs of a process. A null store stands for its only one. */
    public static String commandPrefix(long pid, @Nullable String store) {
        return Remedies.prefix(store == null ? List.of("" + pid) : List.of("" + pid, "--store=" + store));
    }

    public static String label(String name, String key) {
        return Texts.plain(name) + " " + Texts.quoted(key);
    }
}
