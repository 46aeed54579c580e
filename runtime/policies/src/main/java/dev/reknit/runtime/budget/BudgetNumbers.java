package dev.reknit.runtime.budget;

import dev.reknit.runtime.Violation;
import java.util.ArrayList;
import java.util.List;

/**
 * The settings that a policy gives its retry budget.
 *
 * @param ratio extra attempts per call, 0 to 1
 * @param floor extra attempts per second that are allowed regardless of the number of calls, 0 or more
 */
public record BudgetNumbers(double ratio, double floor) {
    /** Returns a violation for each number that is out of range; empty if all are allowed. */
    public List<Violation> violations() {
        List<Violation> found = new ArrayList<>();
        if (!(ratio >= 0 && ratio <= 1)) {
            found.add(new Violation("budgetRatio", Double.toString(ratio), "0 to 1"));
        }
        if (!(floor >= 0 && floor < Double.POSITIVE_INFINITY)) {
            found.add(new Violation("budgetFloor", Double.toString(floor), "0 or more, finite"));
        }
        return found;
    }

    /** Returns the smaller ratio and the smaller floor. */
    BudgetNumbers stricter(BudgetNumbers other) {
        return new BudgetNumbers(Math.min(ratio, other.ratio), Math.min(floor, other.floor));
    }
}
