package dev.reknit.runtime.hedge;

import dev.reknit.Hedge;
import dev.reknit.runtime.Violation;
import dev.reknit.runtime.budget.BudgetNumbers;
import java.util.ArrayList;
import java.util.List;

/** The numeric attributes of a {@link Hedge}, and their validation. */
public record HedgeNumbers(long delay, double quantile, BudgetNumbers budget) {
    static HedgeNumbers of(Hedge hedge) {
        return new HedgeNumbers(
                hedge.delay(), hedge.quantile(), new BudgetNumbers(hedge.budgetRatio(), hedge.budgetFloor()));
    }

    /** Returns a violation for each attribute that is out of range. */
    public List<Violation> violations() {
        List<Violation> found = new ArrayList<>();
        if (delay < 0) {
            found.add(new Violation("delay", Long.toString(delay), "0 or more"));
        }
        if (!(quantile >= 0 && quantile < 1)) {
            found.add(new Violation("quantile", Double.toString(quantile), "0 (off) or more, less than 1"));
        }
        found.addAll(budget.violations());
        return found;
    }
}
