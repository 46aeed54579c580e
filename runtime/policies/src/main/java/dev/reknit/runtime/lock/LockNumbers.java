package dev.reknit.runtime.lock;

import dev.reknit.runtime.Violation;
import java.util.ArrayList;
import java.util.List;

/**
 * Validates the attributes of {@link dev.reknit.Locked} and {@link dev.reknit.LeaderOnly}. The runtime reads them from
 * the annotation, and the weaver from the class file.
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

    /** Returns the violations; empty if all attributes are valid. */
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
