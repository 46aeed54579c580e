package dev.reknit.runtime.fallback;

import dev.reknit.runtime.Violation;
import java.util.ArrayList;
import java.util.List;

/** The numeric attributes of a {@link dev.reknit.Fallback}, and their allowed ranges. */
public record FallbackNumbers(long maxAge, long maxWeight) {
    /** Returns a violation for each attribute that is out of range. */
    public List<Violation> violations() {
        List<Violation> found = new ArrayList<>();
        if (maxAge < 0) {
            found.add(new Violation("maxAge", Long.toString(maxAge), "0 (any age) or more"));
        }
        if (maxWeight < 1) {
            found.add(new Violation("maxWeight", Long.toString(maxWeight), "1 or more"));
        }
        return found;
    }
}
