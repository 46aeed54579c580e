package dev.reknit.cli.console;

import dev.reknit.cli.render.RunTexts;
import dev.reknit.cli.render.TraceSecrets;
import dev.reknit.cli.text.Texts;
import dev.reknit.console.Query;
import dev.reknit.console.Secrets;
import dev.reknit.workflow.RunState;
import dev.reknit.workflow.internal.operator.Operations;
import dev.reknit.workflow.internal.operator.Remedies;
import dev.reknit.workflow.internal.operator.RunViews;
import dev.reknit.workflow.internal.store.RunReader;
import dev.reknit.workflow.internal.store.RunReader.Detail;
import dev.reknit.workflow.internal.store.RunReader.Report;
import dev.reknit.workflow.internal.store.RunReader.Run;
import dev.reknit.workflow.internal.store.RunReader.Summary;
import dev.reknit.workflow.internal.store.RunStore.Count;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The data of the console's workflow page. */
final class ConsoleRuns {
    private static final int PAGE = 50;
    private static final int MAX_RECORDS = 1_000;
    private static final int MAX_COUNTED = 5_000;
    private static final int MAX_TRACES = 10;
    private static final int MAX_DETAIL_COLUMNS = 400;

    private ConsoleRuns() {}

    /**
     * Returns the run with {@code name} and {@code key}, or else the counts and a page of runs, newest first.
     *
     * @param prefix the beginning of the commands for these runs
     */
    static ConsoleJson page(RunReader runs, Query query, String prefix) {
        long now = System.currentTimeMillis();
        ConsoleJson page = new ConsoleJson()
                .with("paused", runs.isPaused())
                .verbatim("prefix", prefix)
                .with("readAt", now);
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
                    .verbatim(
                            "remedies",
                            report.remedies().stream()
                                    .map(each -> remedy(prefix, each))
                                    .toList())
                    .with("published", Operations.published(report))
                    .with("omitted", omitted)
                    .with("unreadCount", unread.size())
                    .with("unread", unread.stream().limit(PAGE).toList())
                    .verbatim("records", records(records.subList(omitted, records.size())));
        }
        // Later pages keep the time of the first, so that the command covers the runs of all pages.
        long asOf = query.text("asOf").isEmpty() ? now : query.number("asOf", now);
        RunReader.Query selection = selection(query, asOf);
        List<Summary> found = runs.search(selection, PAGE + 1);
        return page.with("hasMore", found.size() > PAGE)
                .with("readAt", asOf)
                .verbatim("retryAll", retryAll(prefix, selection))
                .verbatim("counts", counts(runs, selection.tenant()))
                .verbatim(
                        "runs", found.stream().limit(PAGE).map(ConsoleRuns::row).toList());
    }

    /** A store has no counts by tenant, so the runs of one are read. Returns null if they are too many for that. */
    private static @Nullable List<Count> counts(RunReader runs, String tenant) {
        if (tenant.isEmpty()) {
            return runs.counts();
        }
        List<Summary> all = runs.search(RunViews.queryAfter(null, null, "", "").ofTenant(tenant), MAX_COUNTED + 1);
        return all.size() > MAX_COUNTED ? null : RunViews.count(all.stream().map(Summary::run));
    }

    private static RunReader.Query selection(Query query, long asOf) {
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
        long since = hours > 0 ? asOf - TimeUnit.HOURS.toMillis(hours) : 0;
        return new RunReader.Query(
                        query.text("workflow"),
                        state,
                        query.text("search").strip(),
                        since,
                        retrying,
                        true,
                        after,
                        asOf,
                        true)
                .ofTenant(query.text("tenant").strip());
    }

    /** Returns the command that selects the same runs as a query; null unless they are blocked or have failed. */
    private static @Nullable String retryAll(String prefix, RunReader.Query of) {
        RunState state = of.state();
        if (state != RunState.BLOCKED && state != RunState.FAILED) {
            return null;
        }
        return prefix + " retry --state=" + state.name().toLowerCase(Locale.ROOT)
                + (of.since() > 0 ? " --since=" + TimeUnit.MILLISECONDS.toHours(of.until() - of.since()) + "h" : "")
                + " --as-of=" + Instant.ofEpochMilli(of.until())
                + (of.keyPart().isEmpty() ? "" : " --ignore-case " + Remedies.quoted("--key-contains=" + of.keyPart()))
                + (of.tenant().isEmpty() ? "" : " " + Remedies.quoted("--tenant=" + of.tenant()))
                + Remedies.arguments(of.name().isEmpty() ? List.of() : List.of(of.name()));
    }

    /** The page puts the result that the operator enters between the head and the tail of the command. */
    private static ConsoleJson remedy(String prefix, RunReader.Remedy remedy) {
        return new ConsoleJson()
                .verbatim("label", remedy.label())
                .verbatim("head", prefix + " " + remedy.action())
                .verbatim("valueOption", remedy.valueOption())
                .verbatim("tail", Remedies.arguments(remedy.arguments()));
    }

    /** Only the last few distinct stack traces are included, but in full, since the root cause is at the end. */
    private static List<ConsoleJson> records(List<Detail> records) {
        TraceSecrets secrets = new TraceSecrets(records);
        Set<String> traces = new HashSet<>();
        Deque<ConsoleJson> rows = new ArrayDeque<>();
        for (int i = records.size() - 1; i >= 0; i--) {
            Detail each = records.get(i);
            boolean hasTrace = !each.trace().isEmpty() && traces.size() < MAX_TRACES && traces.add(each.trace());
            rows.addFirst(new ConsoleJson()
                    .with("entry", each.entry())
                    .with("message", each.message())
                    .verbatim("trace", hasTrace ? secrets.mask(each.trace()) : ""));
        }
        return List.copyOf(rows);
    }

    private static ConsoleJson row(Summary summary) {
        Run run = summary.run();
        return new ConsoleJson()
                .verbatim("name", run.name())
                .verbatim("key", run.key())
                .verbatim("tenant", run.tenant())
                .with("version", run.version())
                .with("state", run.state())
                .with("activity", summary.activity())
                .with("created", run.created())
                .with("changed", summary.changed())
                .with("due", summary.until() == 0 ? null : summary.until())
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
                        ? Math.round(length / 60d) + " min"
                        : length < 172_800 ? Math.round(length / 3_600d) + " h" : Math.round(length / 86_400d) + " d";
        return span + (seconds > 0 ? " from now" : " ago");
    }
}
