package dev.reknit.workflow.internal.execution;

import dev.reknit.workflow.RunState;
import dev.reknit.workflow.internal.RunStore;
import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.StoredRecord.Kind;
import dev.reknit.workflow.internal.StoredRun;
import dev.reknit.workflow.internal.execution.ChildRuns.Child;
import dev.reknit.workflow.internal.history.ChildFailure;
import dev.reknit.workflow.internal.history.RetryRules;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Keeps the failed children of a failed or blocked run in the store, so that an operator's retry still finds them (see
 * {@link ChildRetries}). An ended run is purged when it is due, so this class postpones the due time of each child.
 *
 * <p>The purge of the parent reverses that. Its time is not known in advance, because a retry postpones it.
 */
public final class ChildRetention {
    /** Covers the parents that expire between their listing and the purge. */
    private static final long LOOKAHEAD_MILLIS = 1000;

    private ChildRetention() {}

    /**
     * Extends the retention of the children that a retry may resume to their {@code keepFailed}. A child with a key is
     * left alone, because a later parent may need that key.
     *
     * @param failure the exception that has ended the parent's body
     */
    static void extend(Execution execution, Throwable failure) {
        for (Child<?> each : execution.children.pendingWhenThrown(execution.childExceptions.childThatThrew(failure))) {
            if (!each.workflow.hasKey() && !each.hasResult() && !execution.onlyReplays()) {
                execution.accessStore(() -> {
                    StoredRun child = each.find();
                    if (child != null) {
                        postponePurge(execution.engine.store(), child, execution.run, each.keepFailed);
                    }
                    return true;
                });
            }
        }
    }

    /** Retains a resumable child for {@code keepFailed} after its end. */
    private static void postponePurge(RunStore store, StoredRun child, StoredRun parent, long keepFailed) {
        if (ChildRetries.isResumable(store, child, parent)) {
            long due = dueAfter(keepFailed, store, child);
            if (due > child.due()) {
                store.reset(child, RunState.FAILED, due, child.reason(), RetryRules.ALL_RECORDS);
            }
        }
    }

    /**
     * Like {@link RunStore#purge}, and lets the failed children of the purged runs expire after their {@code keep}. A
     * child that is missed, as in a crash, still expires after its {@code keepFailed}.
     */
    public static int purge(RunStore store, int limit) {
        Map<StoredRun, List<StoredRun>> childrenByParent = new HashMap<>();
        int purged;
        try {
            for (StoredRun each : store.expiringParents(store.now() + LOOKAHEAD_MILLIS, limit)) {
                childrenByParent.put(each, failedChildren(store, each));
            }
        } finally {
            purged = store.purge(limit); // A run whose history cannot be read must expire too.
        }
        boolean hasReleased = false;
        for (Map.Entry<StoredRun, List<StoredRun>> family : childrenByParent.entrySet()) {
            if (!family.getValue().isEmpty() && isGone(store, family.getKey())) {
                family.getValue().forEach(child -> release(store, child));
                hasReleased = true;
            }
        }
        return hasReleased && purged > 0 && purged < limit ? purged + purge(store, limit - purged) : purged;
    }

    /** Omits the children that have a key of their own. */
    private static List<StoredRun> failedChildren(RunStore store, StoredRun parent) {
        List<StoredRun> failed = new ArrayList<>();
        for (StoredRecord each : store.index().records(parent)) {
            if (each.kind() == Kind.RESULT && each.name().startsWith(ChildFailure.STEP_PREFIX)) {
                String workflow = each.name().substring(ChildFailure.STEP_PREFIX.length());
                String key =
                        ChildRuns.childId(parent, each.position(), each.name()).toString();
                StoredRun child = store.find(workflow, key);
                if (child != null && child.state() == RunState.FAILED) {
                    failed.add(child);
                }
            }
        }
        return failed;
    }

    private static boolean isGone(RunStore store, StoredRun run) {
        StoredRun current = store.find(run.name(), run.key());
        return current == null || !current.id().equals(run.id());
    }

    private static void release(RunStore store, StoredRun child) {
        long due = dueAfter(child.keep(), store, child);
        if (due < child.due()) {
            store.reset(child, RunState.FAILED, due, child.reason(), RetryRules.ALL_RECORDS);
        }
    }

    /** Returns the due time of an ended run for a retention; its current one if the run is gone. */
    private static long dueAfter(long retention, RunStore store, StoredRun run) {
        List<StoredRecord> history = store.index().records(run);
        return history.isEmpty() ? run.due() : history.get(history.size() - 1).time() + retention;
    }
}
