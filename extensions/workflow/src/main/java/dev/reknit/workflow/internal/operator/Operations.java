package dev.reknit.workflow.internal.operator;

import static dev.reknit.workflow.internal.operator.RunViews.refusal;

import dev.reknit.runtime.Environment;
import dev.reknit.workflow.RunState;
import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.StoredRecord.Kind;
import dev.reknit.workflow.internal.StoredRun;
import dev.reknit.workflow.internal.history.ChildFailure;
import dev.reknit.workflow.internal.history.MapRecords;
import dev.reknit.workflow.internal.history.ParentLink;
import dev.reknit.workflow.internal.history.PublishRecords;
import dev.reknit.workflow.internal.history.RetainedChildren;
import dev.reknit.workflow.internal.history.RetryRules;
import dev.reknit.workflow.internal.history.UnreadMessages;
import dev.reknit.workflow.internal.store.RunReason;
import dev.reknit.workflow.internal.store.RunStore;
import dev.reknit.workflow.internal.store.WorkflowCode;
import dev.reknit.workflow.internal.values.Values;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An operator's actions on runs. They change only the store; a process that serves the workflow then executes any
 * resulting retry or compensation. Thread-safe.
 *
 * @hidden Internal; not part of the API.
 */
public final class Operations implements WorkflowsMXBean {
    private static final int PAGE = 500;

    private final RunStore store;

    /** Creates the operations on a store. The caller closes the store. */
    public Operations(RunStore store) {
        this.store = store;
    }

    // ---- Queries

    @Override
    public List<Run> list(
            @Nullable String name, @Nullable RunState state, String afterName, String afterKey, int limit) {
        return store.list(name, state, afterName, afterKey, limit).stream()
                .map(RunViews::of)
                .toList();
    }

    @Override
    public @Nullable History find(String name, String key) {
        StoredRun run = store.find(name, key);
        return run == null
                ? null
                : new History(
                        RunViews.of(run),
                        MapRecords.collapse(store.index().records(run)).stream()
                                .map(RunViews::of)
                                .toList());
    }

    @Override
    public List<Summary> search(Query query, int limit) {
        return store.index().search(query, limit).stream()
                .map(row -> RunViews.summary(row, () -> store.index().records(row.run())))
                .toList();
    }

    @Override
    public @Nullable Report report(String name, String key) {
        RunStore.Row row = store.index().find(name, key);
        return row == null ? null : describe(row, store.index().records(row.run()));
    }

    @Override
    public List<Unread> unread(String name, String key) {
        return unread(UnreadMessages.of(store, name, key), List.of());
    }

    /** Describes the messages that are not in the given records. */
    public static List<Unread> unread(List<RunStore.Message> sent, List<StoredRecord> records) {
        return UnreadMessages.among(sent, records).stream()
                .map(each -> new Unread(each.topic(), each.sent()))
                .toList();
    }

    /** Describes a run, with the exceptions in the given records. */
    public static Report describe(RunStore.Row row, List<StoredRecord> records) {
        return new Report(
                RunViews.summary(row, () -> records),
                MapRecords.collapse(records).stream().map(RunViews::detail).toList(),
                remedies(row.run(), records).in(row.run().shownState()));
    }

    private static Remedies remedies(StoredRun run, List<StoredRecord> records) {
        return new Remedies(run.name(), run.key(), RunReason.of(run), records);
    }

    /**
     * Returns the text of the value that a run has last published, or null. Its record is a {@code PATCH} with a
     * reserved name.
     */
    public static @Nullable String published(Report report) {
        return report.records().stream()
                .filter(each -> each.entry().kind().equals(Kind.PATCH.name())
                        && each.entry().name().equals(PublishRecords.NAME))
                .map(Detail::message)
                .reduce(null, (earlier, later) -> later);
    }

    /** Returns the first few children for which a run waits; none if their record cannot be read. */
    public static List<Awaited> awaitedChildren(Report report) {
        return report.records().reversed().stream()
                .filter(each -> report.summary().activity() == Activity.RECEIVING
                        && each.entry().kind().equals(Kind.AWAIT.name()))
                .findFirst()
                .map(RunViews::awaited)
                .orElse(List.of());
    }

    @Override
    public List<RunStore.Count> counts() {
        return store.counts();
    }

    @Override
    public List<RunStore.Address> recipients() {
        return RecordedValues.recipients(store.inbox().addresses().stream());
    }

    @Override
    public List<Pending> pending(String name, String key, boolean withPayloads) {
        return new MessageRepairs(store).pending(name, key, withPayloads);
    }

    @Override
    public List<Recorded> values(String name, String key) {
        return RecordedValues.in(store.history(requireRun(name, key)));
    }

    // ---- Messages and steps

    @Override
    public boolean send(String name, String key, String message, byte[] value, String id) {
        return new MessageRepairs(store).send(requireRun(name, key), message, value, id);
    }

    @Override
    public void discard(String name, String key, String id) {
        new MessageRepairs(store).discard(name, key, id);
    }

    @Override
    public void complete(String name, String key, String step, byte @Nullable [] result, boolean force) {
        StepCompletion completion = new StepCompletion(store, requireRun(name, key), step, force);
        if (result == null) {
            completion.withoutResult();
        } else {
            completion.with(Values.PLAIN.decode(result, 0), Values.PLAIN);
        }
    }

    // ---- Actions on many runs

    @Override
    public Changes applyToAll(Action action, Query query) {
        long changed = 0;
        long skipped = 0;
        for (RunStore.Row row : (Iterable<RunStore.Row>) rowsMatching(query)::iterator) {
            // Reread the run, because it may have changed or been replaced since its page was read.
            StoredRun run = store.find(row.run().name(), row.run().key());
            boolean stillMatches = run != null
                    && run.id().equals(row.run().id())
                    && (query.state() == null || query.state() == run.shownState());
            if (run != null && stillMatches && tryToApply(action, run)) {
                changed++;
            } else {
                skipped++;
            }
        }
        return new Changes(changed, skipped);
    }

    private Stream<RunStore.Row> rowsMatching(Query query) {
        return Stream.iterate(store.index().search(query, PAGE), page -> !page.isEmpty(), page -> {
                    Run last = RunViews.of(page.getLast().run());
                    return store.index().search(query.following(last), PAGE);
                })
                .flatMap(List::stream);
    }

    private boolean tryToApply(Action action, StoredRun run) {
        if (action == Action.RETRY
                && run.state() == RunState.BLOCKED
                && remedies(run, store.index().records(run)).prefersCompletion()) {
            Environment.current()
                    .publish(WorkflowCode.WORKFLOW_RETRY_SKIPPED.with(run.name(), run.key(), run.reason()));
            return false;
        }
        try {
            apply(action, run);
            return true;
        } catch (IllegalStateException notAllowed) {
            // The result only counts the skipped runs, so report each one whose retry must be forced.
            String risk = action == Action.RETRY ? riskOfRetry(run) : "";
            if (!risk.isEmpty()) {
                Environment.current().publish(WorkflowCode.WORKFLOW_RETRY_SKIPPED.with(run.name(), run.key(), risk));
            }
            return false;
        }
    }

    public void apply(Action action, StoredRun run) {
        switch (action) {
            case RETRY -> retry(run, /* force= */ false);
            case CANCEL -> cancel(run);
            case ABANDON -> abandon(run);
            case DELETE -> delete(run);
        }
    }

    // ---- Retry

    @Override
    public void retry(String name, String key) {
        retry(requireRun(name, key), /* force= */ false);
    }

    @Override
    public void forceRetry(String name, String key) {
        retry(requireRun(name, key), /* force= */ true);
    }

    @Override
    public List<Run> needingForce(Query query) {
        return rowsMatching(query)
                .map(RunStore.Row::run)
                .filter(each -> !riskOfRetry(each).isEmpty())
                .map(RunViews::of)
                .toList();
    }

    /**
     * Returns why a retry must be forced; empty if it need not. The steps that a {@code catch} or {@code finally} block
     * has called may have reversed the run's work.
     */
    private String riskOfRetry(StoredRun run) {
        if (run.state() != RunState.BLOCKED) {
            return "";
        }
        List<String> later = RetryRules.stepsAfterBlockingStep(store.index().records(run));
        return later.isEmpty()
                ? ""
                : "After the failed step, its body has called " + String.join(", ", later)
                        + ", which a retry does not reverse";
    }

    @Override
    public String whyChildIsNotRetried(String name, String key, boolean force) {
        StoredRun run = requireRun(name, key);
        ChildFailure child = ChildFailure.in(store.index().records(run));
        return child == null ? "" : child.whyNotRetried(store, run, force);
    }

    /**
     * Makes a run due again. Also accepts a parent whose failed child cannot be resumed, because only a replay shows
     * whether the parent's code now catches that failure.
     */
    public void retry(StoredRun run, boolean force) {
        String risk = force ? "" : riskOfRetry(run);
        if (!risk.isEmpty()) {
            throw refusal(run, risk + ". Abandon the run, or confirm with --force or forceRetry.");
        }
        if (force && run.state() == RunState.BLOCKED && RunReason.of(run).lacksChanges()) {
            waiveChanges(run);
            return;
        }
        // A failed run loses its end and its final failure, so that the replay executes that step again. Any other run
        // keeps its history. The stored reason shows the next execution that an operator has asked for the retry.
        int keptRecords = switch (run.shownState()) {
            case WAITING, BLOCKED -> RetryRules.ALL_RECORDS;
            case FAILED -> RetryRules.recordsBeforeFailure(resumableHistory(run));
            default -> throw refusal(run, "Only a waiting, blocked or failed run can be retried.");
        };
        // Forcing is stored only if a child has failed, because the next execution then decides whether to resume it.
        boolean forcesChild = force && ChildFailure.in(store.index().records(run)) != null;
        resetOrRefuse(
                run,
                RunState.WAITING,
                store.now(),
                forcesChild ? RunReason.FORCED_RETRY : RunReason.RETRY,
                keptRecords);
    }

    /** Resumes a run, and records that its replays omit the changes of a step that they cannot repeat. */
    private void waiveChanges(StoredRun run) {
        List<StoredRecord> history = store.index().records(run);
        StoredRecord block = history.getLast();
        String name = RunReason.WAIVED + run.reason();
        long now = store.now();
        store.together(() -> {
            resetOrRefuse(run, RunState.WAITING, now, RunReason.RETRY, RetryRules.ALL_RECORDS);
            store.append(
                    run,
                    new StoredRecord(
                            history.size(), 0, StoredRecord.Kind.BLOCK, name, now, block.attempt(), "", new byte[0]));
        });
    }

    /** Returns the history of a failed run, or throws if not even a forced retry resumes that run. */
    private List<StoredRecord> resumableHistory(StoredRun run) {
        List<StoredRecord> history = store.index().records(run);
        ParentLink parent = ParentLink.in(history);
        if (parent != null) {
            throw refusal(
                    run,
                    "It is a child, and its parent may have acted on its failure. Retry the parent, "
                            + parent.workflow() + " \"" + parent.key() + "\", or start a new run.");
        }
        if (RetryRules.isCompensated(history)) {
            ChildFailure child = ChildFailure.in(history);
            String orChildren =
                    child == null ? "" : " or its other children cancelled after the failure of " + child.label();
            throw refusal(
                    run,
                    "Its steps were compensated" + orChildren
                            + ", so it cannot continue. Delete it, and start a new run.");
        }
        return history;
    }

    // ---- Cancel, abandon, delete and pause

    @Override
    public void cancel(String name, String key) {
        cancel(requireRun(name, key));
    }

    private void cancel(StoredRun run) {
        if (!store.cancel(run)) {
            throw refusal(requireRun(run.name(), run.key()), "An ended run cannot be cancelled.");
        }
        // Only an execution can compensate the steps, and a blocked run is never claimed, so make it due.
        if (run.state() == RunState.BLOCKED) {
            resetOrRefuse(run, RunState.WAITING, store.now(), /* reason= */ "", RetryRules.ALL_RECORDS);
        }
    }

    @Override
    public void abandon(String name, String key) {
        abandon(requireRun(name, key));
    }

    private void abandon(StoredRun run) {
        if (run.state().hasEnded()) {
            throw refusal(run, "An ended run cannot be abandoned.");
        }
        // The due time of an ended run is the end of its retention.
        Runnable end = () -> resetOrRefuse(
                run, RunState.CANCELLED, store.now() + run.keep(), RunReason.ABANDONED, RetryRules.ALL_RECORDS);
        ParentLink parent = ParentLink.in(store.index().records(run));
        if (parent == null) {
            end.run();
        } else {
            // Notify the parent in the same commit, since it may be waiting for this child.
            parent.end(store, run, RunState.CANCELLED, /* outcome= */ new byte[0], end);
        }
        UnreadMessages.reportEnded(UnreadMessages.of(store, run.name(), run.key()), Environment.current());
    }

    @Override
    public void delete(String name, String key) {
        delete(requireRun(name, key));
    }

    private void delete(StoredRun run) {
        RetainedChildren children = RetainedChildren.of(store, run);
        if (!store.delete(run)) {
            throw refusal(run, "Cancel or abandon it first.");
        }
        children.releaseIfOrphaned(store);
    }

    @Override
    public boolean isPaused() {
        return store.isPaused();
    }

    @Override
    public void setPaused(boolean paused) {
        store.setPaused(paused);
    }

    private void resetOrRefuse(StoredRun run, RunState state, long due, String reason, int keptRecords) {
        if (!store.reset(run, state, due, reason, keptRecords)) {
            throw refusal(requireRun(run.name(), run.key()), "It changed during the action. Check it, and try again.");
        }
    }

    private StoredRun requireRun(String name, String key) {
        StoredRun run = store.find(name, key);
        if (run == null) {
            throw new IllegalStateException("There is no run " + name + " \"" + key + "\".");
        }
        return run;
    }
}
