package dev.reknit.workflow.internal.execution;

import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.values.Values;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Collects the recorded values that a workflow method receives in a replay, to decide whether it may call its steps in
 * another order than the history has. Unchanged code does so only if it iterates over a set or map without a fixed
 * order: a copy that a Java record's constructor has made, or one that an earlier release recorded without its order.
 * The values are examined only after a mismatch.
 */
final class ReceivedValues {
    private final Deque<Value> unexamined = new ArrayDeque<>();
    private boolean hasUnordered;

    private record Value(Values encoding, StoredRecord record, int from) {}

    /** Adds the value that begins at an offset in the payload of a record. */
    void add(Values encoding, StoredRecord record, int from) {
        if (!hasUnordered && from < record.payload().length) {
            unexamined.add(new Value(encoding, record, from));
        }
    }

    boolean hasUnorderedTable() {
        while (!hasUnordered && !unexamined.isEmpty()) {
            Value next = unexamined.remove();
            hasUnordered = next.encoding.hasUnorderedTable(next.record.payload(), next.from, /* keepsOrder= */ false);
        }
        return hasUnordered;
    }
}
