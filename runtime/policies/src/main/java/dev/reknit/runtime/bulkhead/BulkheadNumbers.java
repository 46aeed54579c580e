package dev.reknit.runtime.bulkhead;

import dev.reknit.Bulkhead;
import dev.reknit.runtime.Violation;
import java.util.ArrayList;
import java.util.List;

/**
 * The numeric attributes of a {@link Bulkhead}, and their allowed ranges. The runtime fills this record from the
 * annotation, and the weaver fills it from the class file, so both apply the same rules.
 */
public record BulkheadNumbers(int value, int waitingTaskQueue, long maxWait, long gracePeriod) {
    private static final int MAX_PERMITS = 1_000_000;

    static BulkheadNumbers of(Bulkhead bulkhead) {
        return new BulkheadNumbers(
                bulkhead.value(), bulkhead.waitingTaskQueue(), bulkhead.maxWait(), bulkhead.gracePeriod());
    }

    /** Returns a violation for each number that is out of range; empty if all are allowed. */
    public List<Violation> violations() {
        List<Violation> found = new ArrayList<>();
        if (value < 1 || value > MAX_PERMITS) {
            found.add(new Violation("value", Integer.toString(value), "1 to " + MAX_PERMITS));
        }
        if (waitingTaskQueue < 0 || waitingTaskQueue > MAX_PERMITS) {
            found.add(new Violation(
                    "waitingTaskQueue", Integer.toString(waitingTaskQueue), "0 (nobody waits) to " + MAX_PERMITS));
        }
        if (maxWait < 0) {
            found.add(new Violation("maxWait", Long.toString(maxWait), "0 or more"));
        }
        if (gracePeriod < 0) {
            found.add(new Violation("gracePeriod", Long.toString(gracePeriod), "0 or more"));
        }
        return found;
    }
}
