package dev.reknit.workflow.internal.execution;

import dev.reknit.workflow.RunState;
import dev.reknit.workflow.internal.RunStore;
import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.StoredRecord.Kind;
import dev.reknit.workflow.internal.StoredRun;
import dev.reknit.workflow.internal.execution.ChildRuns.Child;
import dev.reknit.workflow.internal.history.ChildFailure;
import dev.reknit.workflow.internal.history.RetryRules;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the failed children of a failed or blocked run in the store, so that an operator's retry still finds them (see
 * {@link ChildRetries}). An ended run is purged when it is due, so this class postpones the due time of each child.
 */
final class ChildRetention {
    private ChildRetention() {}

    /**
     * Extends the retention of the children that a retry may resume to their {@code keepFailed}. A child with a key is
     * left alone, because a later parent may need that key.
     *
     * @param failure the exception that has ended the parent's body
     * @param limit the time at which the parent expires, after which no retry needs its children
     */
    static void extend(Execution execution, Throwable failure, long limit) {
        for (Child<?> each : execution.children.pendingWhenThrown(execution.childExceptions.childThatThrew(failure))) {
            if (!each.workflow.hasKey() && !each.hasResult() && !execution.onlyReplays()) {
                execution.accessStore(() -> {
                    StoredRun child = each.find();
                    if (child != null) {
                        postponePurge(execution.engine, child, execution.run, each.keepFailed, limit);
                    }
                    return true;
                });
            }
        }
    }

    /** Retains a resumable child and its descendants for {@code keepFailed} after its end, but not beyond a limit. */
    private static void postponePurge(RunOwner engine, StoredRun child, StoredRun parent, long keepFailed, long limit) {
        RunStore store = engine.store();
        if (!ChildRetries.isResumable(store, child, parent)) {
            return;
        }
        List<StoredRecord> history = store.history(child);
        if (history.isEmpty()) {
            return;
        }
        long ended = history.get(history.size() - 1).time();
        long due = Math.min(limit, ended + keepFailed);
        if (due <= child.due()) {
            return;
        }
        // The child's own failed children expire with it. They come first, so that a crash cannot leave them out.
        for (StoredRecord each : history) {
            StoredRun grandchild = findChildStartedBy(each, child, store);
            if (grandchild != null) {
                postponePurge(engine, grandchild, child, engine.keepFailed(grandchild), due);
            }
        }
        store.reset(child, RunState.FAILED, due, child.reason(), RetryRules.ALL_RECORDS);
    }

    /** Returns null if the record starts no child, or that child is gone or has a key of its own. */
    private static @Nullable StoredRun findChildStartedBy(StoredRecord record, StoredRun parent, RunStore store) {
        if (record.kind() != Kind.RESULT || !record.name().startsWith(ChildFailure.STEP_PREFIX)) {
            return null;
        }
        String workflow = record.name().substring(ChildFailure.STEP_PREFIX.length());
        return store.find(
                workflow,
                ChildRuns.childId(parent, record.position(), record.name()).toString());
    }
}
