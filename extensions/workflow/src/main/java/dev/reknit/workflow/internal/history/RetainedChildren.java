package dev.reknit.workflow.internal.history;

import dev.reknit.workflow.RunState;
import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.StoredRecord.Kind;
import dev.reknit.workflow.internal.StoredRun;
import dev.reknit.workflow.internal.store.RunStore;
import dev.reknit.workflow.internal.store.RunStore.Address;
import java.util.List;

/**
 * The children that may be retained for the retry of a parent. Only the parent's history names them, so they are listed
 * before the parent is removed, and released afterwards. A child that is missed, as in a crash, still expires after its
 * {@code keepFailed}.
 */
public record RetainedChildren(StoredRun parent, List<Address> children) {
    /** Lists the children by their generated keys. One that has a key of its own is never retained. */
    public static RetainedChildren of(RunStore store, StoredRun parent) {
        List<StoredRecord> history = parent.state() == RunState.DONE ? List.of() : store.outline(parent);
        return new RetainedChildren(
                parent,
                history.stream()
                        .filter(each ->
                                each.kind() == Kind.RESULT && each.name().startsWith(ChildFailure.STEP_PREFIX))
                        .map(each -> new Address(
                                each.name().substring(ChildFailure.STEP_PREFIX.length()),
                                ParentLink.childId(parent, each.position(), each.name())
                                        .toString()))
                        .toList());
    }

    /** If the parent is gone, lets its failed children expire after {@code keep}. Returns whether it left any child. */
    public boolean releaseIfOrphaned(RunStore store) {
        if (children.isEmpty() || hasParent(store)) {
            return false;
        }
        for (Address each : children) {
            StoredRun child = store.find(each.name(), each.key());
            if (child != null && child.state() == RunState.FAILED) {
                long due = dueAfter(child.keep(), store, child);
                if (due < child.due()) {
                    store.reset(child, RunState.FAILED, due, child.reason(), RetryRules.ALL_RECORDS);
                }
            }
        }
        return true;
    }

    private boolean hasParent(RunStore store) {
        StoredRun current = store.find(parent.name(), parent.key());
        return current != null && current.id().equals(parent.id());
    }

    /** Returns the due time of an ended run for a retention; its current one if the run is gone. */
    public static long dueAfter(long retention, RunStore store, StoredRun run) {
        List<StoredRecord> history = store.index().records(run);
        return history.isEmpty() ? run.due() : history.getLast().time() + retention;
    }
}
