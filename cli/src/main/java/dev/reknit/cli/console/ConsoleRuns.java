package dev.reknit.cli.console;

import dev.reknit.cli.render.RunTexts;
import dev.reknit.cli.text.Texts;
import dev.reknit.console.Query;
import dev.reknit.console.Secrets;
import dev.reknit.workflow.RunState;
import dev.reknit.workflow.internal.Operations;
import dev.reknit.workflow.internal.RunReader;
import dev.reknit.workflow.internal.RunReader.Detail;
import dev.reknit.workflow.internal.RunReader.Report;
import dev.reknit.workflow.internal.RunReader.Run;
import dev.reknit.workflow.internal.RunReader.Summary;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** The data of the console's workflow page. */
final class ConsoleRuns {
    private static final int PAGE = 50;
    private static final int MAX_RECORDS = 1_000;
    private static final int MAX_DETAIL_COLUMNS = 400;

    private ConsoleRuns() {}

    /** Returns the run with {@code name} and {@code key}, or else the counts and a page of runs, newest first. */
    static ConsoleJson page(RunReader runs, Query query) {
        ConsoleJson page = new ConsoleJson().with("paused", runs.isPaused());
        if (!query.text("name").isEmpty()) {
            Report report = RunTexts.report(runs, query.text("name"), query.text("key"));
            List<Detail> records = report.records();
            int omitted = Math.max(0, records.size() - MAX_RECORDS);
            List<RunReader.Unread> unread = runs.unread(query.text("name"), query.text("key"));
            return page.verbatim("run", row(report.summary()))
                    .verbatim(
                            "awaited",
                            RunTexts.awaitedChildren(runs, report).stream()
                                    .map(ConsoleRuns::row)
                                    .toList())
                    .with("actions", actions(report))
                    .with("published", Operations.published(report))
                    .with("omitted", omitted)
                    .with("unreadCount", unread.size())
                    .with("unread", unread.stream().limit(PAGE).toList())
                    .with("records", records.subList(omitted, records.size()));
        }
        List<Summary> found = runs.search(selection(query), PAGE + 1);
        return page.with("hasMore", found.size() > PAGE)
                .verbatim("counts", runs.counts())
                .verbatim(
                        "runs", found.stream().limit(PAGE).map(ConsoleRuns::row).toList());
    }

    private static RunReader.Query selection(Query query) {
        boolean retrying = query.text("state").equals("RETRYING");
        RunState state = Stream.of(RunState.values())
                .filter(each -> each.name().equals(query.text("state")))
                .findAny()
                .orElse(retrying ? RunState.WAITING : null);
        long hours = query.text("hours").isEmpty() ? 0 : query.number("hours", 0);
        Run after = query.text("afterName").isEmpty()
                ? null
                : new Run(
                        query.text("afterName"),
                        query.text("afterKey"),
                        0,
                        RunState.DONE,
                        query.number("afterCreated", 0),
                        0,
                        false,
                        "");
        long since = hours > 0 ? System.currentTimeMillis() - TimeUnit.HOURS.toMillis(hours) : 0;
        return new RunReader.Query(query.text("workflow"), state, query.text("search"), since, retrying, true, after);
    }

    /** Returns the commands that the run accepts without a confirmation, and that have an effect. */
    static List<String> actions(Report report) {
        Summary summary = report.summary();
        RunState state = summary.run().state();
        boolean compensated =
                report.records().stream().anyMatch(each -> each.entry().position() < 0);
        List<String> actions = new ArrayList<>();
        if ((state == RunState.BLOCKED && !Operations.needsForce(report))
                || (state == RunState.FAILED && !compensated)
                || (state == RunState.WAITING && summary.activity() == RunReader.Activity.RETRYING)) {
            actions.add("retry");
        }
        actions.addAll(
                switch (state) {
                    case RUNNING, WAITING, BLOCKED -> List.of("cancel", "abandon");
                    case UNDOING -> List.of("abandon");
                    case DONE -> List.of();
                    case FAILED, CANCELLED -> List.of("delete");
                });
        return actions;
    }

    private static ConsoleJson row(Summary summary) {
        Run run = summary.run();
        return new ConsoleJson()
                .verbatim("name", run.name())
                .verbatim("key", run.key())
                .with("version", run.version())
                .with("state", run.state())
                .with("activity", summary.activity())
                .with("created", run.created())
                .with("changed", summary.changed())
                .with("hangs", RunProblems.hangs(summary))
                .verbatim("detail", detail(summary));
    }

    /**
     * Returns the detail text of a run. Secrets are masked before the text is truncated, so that no part of a secret
     * remains. Times are relative, since the browser's time zone may differ.
     */
    static String detail(Summary summary) {
        return Texts.cut(Secrets.mask(RunTexts.detail(summary, ConsoleRuns::relative)), MAX_DETAIL_COLUMNS);
    }

    static String relative(long time) {
        long seconds = TimeUnit.MILLISECONDS.toSeconds(time - System.currentTimeMillis());
        long length = Math.abs(seconds);
        String span = length < 120
                ? length + " s"
                : length < 7_200
                        ? length / 60 + " min"
                        : length < 172_800 ? length / 3_600 + " h" : length / 86_400 + " d";
        return span + (seconds > 0 ? " from now" : " ago");
    }
}
