package dev.reknit.workflow.internal.operator;

import dev.reknit.workflow.RunState;
import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.StoredRecord.Kind;
import dev.reknit.workflow.internal.StoredRun;
import dev.reknit.workflow.internal.history.ChildFailure;
import dev.reknit.workflow.internal.history.MapRecords;
import dev.reknit.workflow.internal.history.PublishRecords;
import dev.reknit.workflow.internal.history.WaitRecords;
import dev.reknit.workflow.internal.store.RunReader;
import dev.reknit.workflow.internal.store.RunReader.Activity;
import dev.reknit.workflow.internal.store.RunReader.Awaited;
import dev.reknit.workflow.internal.store.RunReader.Detail;
import dev.reknit.workflow.internal.store.RunReader.Entry;
import dev.reknit.workflow.internal.store.RunReader.Query;
import dev.reknit.workflow.internal.store.RunReader.Run;
import dev.reknit.workflow.internal.store.RunReader.Summary;
import dev.reknit.workflow.internal.store.RunReason;
import dev.reknit.workflow.internal.store.RunStore;
import dev.reknit.workflow.internal.store.RunStore.Count;
import dev.reknit.workflow.internal.store.RunStore.Row;
import dev.reknit.workflow.internal.store.RunStore.SlowStep;
import dev.reknit.workflow.internal.values.FailureReport;
import dev.reknit.workflow.internal.values.Values;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Converts stored runs and records into the types of {@link RunReader}.
 *
 * @hidden Internal; not part of the API.
 */
public final class RunViews {
    private static final int PAGE = 10_000;
    private static final String ENCRYPTED = "(encrypted; pass --key-file or --key-variable)";
    private static final int MAX_AWAITED = 5;

    /** A wait without a limit is stored with a due time in a thousand years. */
    private static final long NEVER_MILLIS = TimeUnit.DAYS.toMillis(360_000);

    private static final Pattern LABEL = Pattern.compile("(.*?) \"(.*?)\"(?:\n|\\z)", Pattern.DOTALL);

    private RunViews() {}

    public static Run of(StoredRun run) {
        return new Run(
                run.name(),
                run.key(),
                run.version(),
                run.shownState(),
                run.created(),
                run.due(),
                run.cancelled(),
                RunReason.of(run).withoutMarks().text(),
                run.tenant());
    }

    public static Entry of(StoredRecord record) {
        return new Entry(
                record.position(),
                record.kind().name(),
                record.name(),
                record.time(),
                record.kind() == Kind.MAP ? 0 : Math.max(0, record.attempt()),
                record.error());
    }

    /** Describes a record with the text in its payload: a published value, the key of a child, the awaited children, or an exception. */
    public static Detail detail(StoredRecord record) {
        if (PublishRecords.is(record)) {
            return new Detail(of(record), record.payload().length == 0 ? ENCRYPTED : PublishRecords.text(record), "");
        }
        if (isStartOfChild(of(record)) && record.payload().length > 0) {
            Object[] identity = Values.PLAIN.decodeArray(record.payload(), StoredRecord.FINGERPRINT_BYTES);
            return new Detail(of(record), (String) identity[1], "");
        }
        if (record.kind() == Kind.AWAIT) {
            return new Detail(of(record), WaitRecords.awaitedIn(record), "");
        }
        // The store returns an empty payload if it lacks the encryption key.
        if (!record.error().isEmpty() && record.payload().length == 0 && record.kind() != Kind.UNDO) {
            return new Detail(of(record), ENCRYPTED, "");
        }
        FailureReport report = FailureReport.in(record);
        return report == null ? new Detail(of(record), "", "") : new Detail(of(record), report.text(), report.trace());
    }

    public static boolean isStartOfChild(Entry record) {
        return record.kind().equals(Kind.RESULT.name()) && record.name().startsWith(RunStore.CHILD_START);
    }

    /** Returns the manual's word for a record. Several kinds of note are stored as a patch. */
    public static String word(Entry record) {
        if (isStartOfChild(record)) {
            return "child";
        } else if (!record.kind().equals(Kind.PATCH.name()) || record.name().startsWith("patch ")) {
            return record.kind().toLowerCase(Locale.ROOT);
        }
        return switch (record.name()) {
            case RecordedValues.CONTINUATION -> "continuation";
            case PublishRecords.NAME -> "publish";
            default -> "note";
        };
    }

    /** Returns the text by which the record of a wait names its first few children. */
    public static String labels(Stream<Awaited> children) {
        return children.limit(MAX_AWAITED)
                .map(each -> each.name() + " \"" + each.key() + "\"")
                .collect(Collectors.joining("\n"));
    }

    /** Parses the text of {@link #labels}. */
    public static List<Awaited> awaited(Detail record) {
        return LABEL.matcher(record.entry().kind().equals(Kind.AWAIT.name()) ? record.message() : "")
                .results()
                .map(each -> new Awaited(each.group(1), each.group(2)))
                .toList();
    }

    /** Returns the step or child that the last record of a run names as the source of its exception. */
    public static String origin(StoredRecord last) {
        ChildFailure child = ChildFailure.in(last);
        if (child != null) {
            return child.step();
        }
        return last.kind() == Kind.END ? last.name() : "";
    }

    /** Describes a run whose history is not at hand. That suffices unless it is active, and was blocked last. */
    public static Summary summary(Row row) {
        return summary(row, List::of);
    }

    /**
     * Describes the present situation of a run. Its row shows whether and why it waits. Its records add the details,
     * and show the wait of a run that keeps its thread.
     */
    public static Summary summary(Row row, Supplier<List<StoredRecord>> history) {
        StoredRun run = row.run();
        StoredRecord last = row.last();
        if (last == null) {
            return withoutRecords(of(run));
        }
        StoredRecord current = run.isActive() && last.kind() == Kind.BLOCK ? beforeBlocks(history.get(), last) : last;
        Activity activity = activity(row, current.kind());
        SlowStep slow = run.isActive() ? row.step() : null;
        boolean showsException = activity == Activity.RETRYING
                || run.state() == RunState.FAILED
                || (run.state() == RunState.BLOCKED && last.kind() == Kind.BLOCK);
        String step = switch (activity) {
            case RETRYING -> current.name();
            case RECEIVING -> (isParked(run) ? run.reason() : current.name()).substring(StoredRun.RECEIVING.length());
            default -> origin(current);
        };
        return new Summary(
                of(run),
                activity,
                last.time(),
                slow == null ? step : slow.name(),
                slow == null ? 0 : slow.since(),
                activity == Activity.RETRYING ? current.attempt() : 0,
                showsException ? current.error() : "",
                showsException ? detail(current).message() : run.isActive() ? MapRecords.progress(current) : "",
                row.owner(),
                until(run, activity, current));
    }

    /** Returns the record at which a freed run goes on. A replay skips its blocks, and writes no wait again. */
    public static StoredRecord beforeBlocks(List<StoredRecord> history, StoredRecord last) {
        return history.reversed().stream()
                .filter(each -> each.kind() != Kind.BLOCK)
                .findFirst()
                .orElse(last);
    }

    private static boolean isParked(StoredRun run) {
        return run.state() == RunState.WAITING
                || (run.state() == RunState.UNDOING && RunReason.of(run).awaitsAttempt());
    }

    private static Activity activity(Row row, Kind current) {
        StoredRun run = row.run();
        if (!run.isActive()) {
            return Activity.NONE;
        }
        if (isParked(run)) {
            RunReason reason = RunReason.of(run);
            if (reason.awaitsMessage()) {
                return Activity.RECEIVING;
            }
            if (reason.awaitsAttempt() && current == Kind.ATTEMPT) {
                return Activity.RETRYING;
            }
            return current == Kind.SLEEP && !reason.isRetry() ? Activity.SLEEPING : Activity.QUEUED;
        }
        if (row.owner().isEmpty()) {
            return Activity.STRANDED;
        }
        return switch (current) {
            case ATTEMPT -> Activity.RETRYING;
            case SLEEP -> row.step() == null ? Activity.SLEEPING : Activity.EXECUTING;
            case AWAIT -> row.step() == null ? Activity.RECEIVING : Activity.EXECUTING;
            default -> Activity.EXECUTING;
        };
    }

    private static long until(StoredRun run, Activity activity, StoredRecord current) {
        // The payload is empty if the store lacks the encryption key.
        boolean isRecorded =
                (activity == Activity.SLEEPING || activity == Activity.RECEIVING) && current.payload().length > 0;
        long due = isParked(run) ? run.due() : isRecorded ? WaitRecords.dueIn(current) : 0;
        return due - run.created() < NEVER_MILLIS ? due : 0;
    }

    private static Summary withoutRecords(Run run) {
        return new Summary(run, Activity.NONE, run.created(), "", 0, 0, "", "", "");
    }

    /** Returns the query that selects the same runs as {@link RunReader#list}. */
    public static Query queryAfter(@Nullable String name, @Nullable RunState state, String afterName, String afterKey) {
        Run after = new Run(afterName, afterKey, 0, RunState.DONE, 0, 0, false, "");
        return new Query(name == null ? "" : name, state, "", Long.MIN_VALUE, false, false, after);
    }

    /** Lists all runs, and reads them page by page. */
    public static Stream<Run> all(RunReader reader) {
        return Stream.iterate(reader.list(null, null, "", "", PAGE), page -> !page.isEmpty(), page -> {
                    Run last = page.getLast();
                    return reader.list(null, null, last.name(), last.key(), PAGE);
                })
                .flatMap(List::stream);
    }

    /** Counts runs by workflow version and state. */
    public static List<Count> count(Stream<Run> runs) {
        return sum(runs.map(RunViews::count));
    }

    public static Count count(Run run) {
        return new Count(run.name(), run.version(), run.state(), 1, dueOf(run));
    }

    /** Adds up the counts of each workflow version and state. */
    public static List<Count> sum(Stream<Count> parts) {
        Map<String, Count> counts = new TreeMap<>();
        parts.forEach(part -> counts.merge(
                part.name() + "#" + part.version() + part.state(),
                part,
                (sum, one) -> new Count(
                        sum.name(),
                        sum.version(),
                        sum.state(),
                        sum.runs() + one.runs(),
                        Math.min(sum.oldestDue(), one.oldestDue()))));
        return List.copyOf(counts.values());
    }

    /** A run that waits for a message on its thread needs no claim, so it is never overdue. */
    private static long dueOf(Run run) {
        return new RunReason(run.reason()).keepsThread() ? Long.MAX_VALUE : run.due();
    }

    /** Returns the rejection of an action that the state of a run does not allow. */
    public static IllegalStateException refusal(StoredRun run, String remedy) {
        return new IllegalStateException("Run " + run.name() + " \"" + run.key() + "\" is "
                + run.state().name().toLowerCase(Locale.ROOT) + ". " + remedy);
    }
}
