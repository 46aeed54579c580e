package dev.reknit.workflow.internal.execution;

import dev.reknit.workflow.RunState;
import dev.reknit.workflow.internal.StoredRun;
import dev.reknit.workflow.internal.execution.ChildRuns.Child;
import dev.reknit.workflow.internal.history.RetainedChildren;
import dev.reknit.workflow.internal.history.RetryRules;
import dev.reknit.workflow.internal.store.RunStore;
import java.util.ArrayList;
import java.util.List;

/**
 * Keeps the failed children of a failed or blocked run in the store, so that an operator's retry still finds them (see
 * {@link ChildRetries}). An ended run is purged when it is due, so this class postpones the due time of each child.
 *
 * <p>The removal of the parent reverses that; see {@link RetainedChildren}. Its time is not known in advance, because a
 * retry postpones it.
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
            long due = RetainedChildren.dueAfter(keepFailed, store, child);
            if (due > child.due()) {
                store.reset(child, RunState.FAILED, due, child.reason(), RetryRules.ALL_RECORDS);
            }
        }
    }

    /** Like {@link RunStore#purge}, and releases the children of the purged runs. */
    public static int purge(RunStore store, int limit) {
        List<RetainedChildren> families = new ArrayList<>();
        int purged;
        try {
            for (StoredRun each : store.expiringParents(store.now() + LOOKAHEAD_MILLIS, limit)) {
                families.add(RetainedChildren.of(store, each));
            }
        } finally {
            purged = store.purge(limit); // A run whose history cannot be read must expire too.
        }
        boolean hasReleased = false;
        for (RetainedChildren each : families) {
            hasReleased |= each.releaseIfOrphaned(store);
        }
        return hasReleased && purged > 0 && purged < limit ? purged + purge(store, limit - purged) : purged;
    }
}
