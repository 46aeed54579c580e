package dev.reknit.cli.render;

import dev.reknit.cli.inspect.LogEvent;
import dev.reknit.cli.state.StateLine;
import dev.reknit.cli.text.Texts;
import dev.reknit.runtime.journal.records.TransactionRecord;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;

/** Prints one line for each journal event: its position, time, object and call. */
public final class LogText {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSX").withZone(ZoneOffset.UTC);
    private static final String NO_TIME = " ".repeat("2026-11-21T21:00:00.000Z".length());

    private static final int MAX_CHANGES = 12;

    private final PrintWriter out;
    private final int digits;
    private boolean printedAny;

    /**
     * Creates a printer.
     *
     * @param last the last position of the journal, which determines the column width
     */
    public LogText(PrintWriter out, long last) {
        this.out = out;
        this.digits = Long.toString(last).length();
    }

    public boolean printedAny() {
        return printedAny;
    }

    public void print(LogEvent event) {
        printedAny = true;
        String position = Long.toString(event.position());
        String time = switch (event) {
            case LogEvent.Call call -> TIME.format(call.time());
            case LogEvent.Transaction transaction ->
                TIME.format(Instant.ofEpochMilli(transaction.transaction().millis()));
            case LogEvent.Commit commit -> TIME.format(commit.time());
            case LogEvent.Abort _, LogEvent.Removal _, LogEvent.Run _ -> NO_TIME;
        };
        out.println(" ".repeat(digits - position.length()) + position + "  " + time + "  " + text(event));
        List<LogEvent.Changed> objects = event instanceof LogEvent.Commit commit
                ? commit.objects()
                : event instanceof LogEvent.Transaction transaction ? transaction.objects() : List.of();
        for (LogEvent.Changed each : objects) {
            print(each, " ".repeat(digits + 4) + (objects.size() > 1 ? Texts.object(each.identity()) + " " : ""));
        }
    }

    private void print(LogEvent.Changed object, String prefix) {
        List<LogEvent.Change> changes = Objects.requireNonNullElse(object.changes(), List.of());
        changes.stream().limit(MAX_CHANGES).forEach(each -> out.println(prefix + Texts.plain(text(each))));
        if (changes.size() > MAX_CHANGES) {
            out.println(prefix + "… " + (changes.size() - MAX_CHANGES) + " more; --json has all");
        }
        if (!object.unreadable().isEmpty()) {
            out.println(prefix + "the changes cannot be read: " + object.unreadable());
        }
    }

    private static String text(LogEvent.Change change) {
        String sign = switch (change.operation()) {
            case SET -> "~ ";
            case ADD -> "+ ";
            case REMOVE -> "- ";
        };
        String path = change.path().isEmpty() ? "whole state" : change.path();
        return sign + path + (change.value() == null ? "" : " = " + StateLine.ofValue(change.value()));
    }

    private static String names(List<LogEvent.Changed> objects) {
        return objects.stream().map(each -> Texts.object(each.identity())).collect(Collectors.joining(", "));
    }

    private static String text(LogEvent event) {
        return switch (event) {
            case LogEvent.Removal removal -> object(removal) + " is removed";
            case LogEvent.Run run -> text(run);
            case LogEvent.Transaction transaction -> text(transaction);
            case LogEvent.Commit commit ->
                names(commit.objects()) + " "
                        + (commit.method() == null ? "(no journaled call)" : Texts.plain(commit.method()))
                        + (commit.arguments() == null ? "" : StateLine.of(commit.arguments()));
            case LogEvent.Abort abort -> object(abort) + ": the call at " + abort.call() + " was rolled back";
            case LogEvent.Call call -> text(call);
        };
    }

    private static String object(LogEvent event) {
        return event.object() == null ? "an unknown object" : Texts.object(event.object());
    }

    private static String text(LogEvent.Call call) {
        String method = call.method() == null ? "a call" : Texts.plain(call.method());
        String version = call.version() > 1 ? " version " + call.version() : "";
        String arguments = call.arguments() == null ? " (" + call.unreadable() + ")" : StateLine.of(call.arguments());
        String mark = call.mark() == null ? "" : "  rolled back: mark at " + call.mark();
        return object(call) + " " + method + version + arguments + mark;
    }

    private static String text(LogEvent.Transaction event) {
        TransactionRecord transaction = event.transaction();
        String stores = String.join(", ", transaction.stores());
        String objects = names(event.objects());
        return "atomic " + Texts.plain(transaction.method()) + ": " + objects
                + switch (transaction.kind()) {
                    case DECIDED -> stores.isEmpty() ? "" : "; and objects in " + stores;
                    case PREPARED -> "  prepared; store " + stores + " decides";
                    case FINISHED -> "  committed, as store " + stores + " has decided";
                    case DROPPED -> "  rolled back";
                };
    }

    private static String text(LogEvent.Run run) {
        String before = run.failures() == 0
                ? ""
                : run.failures() == 1
                        ? "; 1 before did not shut down cleanly"
                        : "; " + run.failures() + " before did not shut down cleanly";
        if (!run.began()) {
            return "the run shut down cleanly; all runs took " + time(run.millis());
        }
        return run.afterFailure()
                ? "a run began, after one that did not shut down cleanly" + (run.failures() > 1 ? before : "")
                : "a run began" + before;
    }

    private static String time(long millis) {
        Duration all = Duration.ofMillis(millis);
        if (all.toMinutes() == 0) {
            return all.toSeconds() + " s";
        }
        return all.toHours() == 0 ? all.toMinutes() + " min" : all.toHours() + " h " + all.toMinutesPart() + " min";
    }
}
