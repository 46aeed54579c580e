package dev.reknit.workflow.internal;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * The recorded values that a body has received during a replay. Some contain a set or map whose order differs between
 * processes, or has differed in an earlier release: a copy that a record's constructor has made, or a table that was
 * recorded without its order. Only then may unchanged code call its steps in another order. The values are examined when
 * that question arises.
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
            hasUnordered = next.encoding.hasUnorderedTable(next.record.payload(), next.from, false);
        }
        return hasUnordered;
    }
}
