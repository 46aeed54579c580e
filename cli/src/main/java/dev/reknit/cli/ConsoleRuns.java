package dev.reknit.cli;

import dev.reknit.console.Query;
import dev.reknit.workflow.RunState;
import dev.reknit.workflow.internal.RunReader;
import dev.reknit.workflow.internal.RunReader.Entry;
import dev.reknit.workflow.internal.RunReader.History;
import dev.reknit.workflow.internal.RunReader.Run;
import java.util.List;
import java.util.stream.Stream;

/** The data of the console's workflow page. */
final class ConsoleRuns {
    private static final int PAGE = 50;
    private static final int MAX_RECORDS = 1_000;

    private ConsoleRuns() {}

    /** Returns the run with {@code name} and {@code key}, or else the runs after {@code afterName} and {@code afterKey}. */
    static ConsoleJson page(RunReader runs, Query query) {
        ConsoleJson page = new ConsoleJson().with("paused", runs.isPaused());
        if (!query.text("name").isEmpty()) {
            History history = RunsCommand.history(runs, query.text("name"), query.text("key"));
            List<Entry> records = history.records();
            int omitted = Math.max(0, records.size() - MAX_RECORDS);
            return page.verbatim("run", row(history.run()))
                    .with("omitted", omitted)
                    .with("records", records.subList(omitted, records.size()));
        }
        RunState state = Stream.of(RunState.values())
                .filter(each -> each.name().equals(query.text("state")))
                .findAny()
                .orElse(null);
        List<Run> found = runs.list(null, state, query.text("afterName"), query.text("afterKey"), PAGE + 1);
        return page.with("hasMore", found.size() > PAGE)
                .verbatim(
                        "runs", found.stream().limit(PAGE).map(ConsoleRuns::row).toList());
    }

    /** Returns the first blocked runs. */
    static List<Run> blocked(RunReader runs) {
        return runs.list(null, RunState.BLOCKED, "", "", PAGE);
    }

    private static ConsoleJson row(Run run) {
        return new ConsoleJson()
                .verbatim("name", run.name())
                .verbatim("key", run.key())
                .with("version", run.version())
                .with("state", run.state())
                .with("created", run.created())
                .with("due", run.due())
                .with("reason", run.reason());
    }
}
