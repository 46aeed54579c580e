package dev.reknit.runtime.timeout;

import dev.reknit.Timeout;
import dev.reknit.runtime.Violation;
import dev.reknit.runtime.time.Nanos;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;

/**
 * The numeric attributes of a {@link Timeout}, and their allowed ranges. The runtime fills it from the annotation and
 * the weaver from the class file, so both apply the same rules.
 */
public record TimeoutNumbers(long value, long betweenElements, ChronoUnit unit) {
    static TimeoutNumbers of(Timeout timeout) {
        return new TimeoutNumbers(timeout.value(), timeout.betweenElements(), timeout.unit());
    }

    /** Returns a violation for each attribute that is out of range. */
    public List<Violation> violations() {
        List<Violation> found = new ArrayList<>(0);
        if (value < 0) {
            found.add(new Violation("value", String.valueOf(value), "0 (no limit) or more"));
        }
        if (betweenElements < 0) {
            found.add(new Violation("betweenElements", String.valueOf(betweenElements), "0 (no limit) or more"));
        }
        return found;
    }

    /** How long an attempt may take; 0 for no limit. */
    long nanos() {
        return Nanos.of(value, unit);
    }
}
