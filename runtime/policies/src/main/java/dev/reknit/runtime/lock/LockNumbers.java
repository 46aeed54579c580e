package dev.reknit.runtime.lock;

import dev.reknit.runtime.Violation;
import java.util.ArrayList;
import java.util.List;

/**
 * What {@link dev.reknit.Locked} and {@link dev.reknit.LeaderOnly} say, and the rules which of it is allowed. The runtime takes it from the annotation, the weaver
 * from the class file; both ask here.
 *
 * @param maxWait 0 for a leader
 * @hidden Internal; not part of the API.
 */
public record LockNumbers(String value, long maxWait) {
    private static final int LONGEST_NAME = 200;

    /** Returns the violations, including those of a minimum hold time. */
    public List<Violation> violations(long minHold) {
        List<Violation> found = violations();
        if (minHold < 0) {
            found.add(new Violation("minHold", Long.toString(minHold), "0 or more"));
        }
        return found;
    }

    /** All that is not allowed; empty if all is. */
    public List<Violation> violations() {
        List<Violation> found = new ArrayList<>();
        if (value.isBlank() || value.length() > LONGEST_NAME) {
            found.add(new Violation("value", "\"" + value + "\"", "a name of 1 to " + LONGEST_NAME + " characters"));
        }
        if (maxWait < 0) {
            found.add(new Violation("maxWait", Long.toString(maxWait), "0 or more"));
        }
        return found;
    }
}
