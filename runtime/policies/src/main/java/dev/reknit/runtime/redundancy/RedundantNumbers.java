package dev.reknit.runtime.redundancy;

import dev.reknit.Redundant;
import dev.reknit.runtime.Violation;
import dev.reknit.runtime.budget.BudgetNumbers;
import java.util.ArrayList;
import java.util.List;

/**
 * The numeric attributes of a {@link Redundant}, and their validation. Shared by the runtime, which reads them from the
 * annotation, and the weaver, which reads them from the class file.
 *
 * @hidden Internal; not part of the API.
 */
public record RedundantNumbers(
        int ejectAfter,
        long ejectionTime,
        long maxEjectionTime,
        int maxEjectedPercent,
        int panicPercent,
        long slowStart,
        double outlierFactor,
        long outlierInterval,
        int outlierCalls,
        long timeout,
        long delay,
        double tolerance) {
    static RedundantNumbers of(Redundant redundant) {
        return new RedundantNumbers(
                redundant.ejectAfter(),
                redundant.ejectionTime(),
                redundant.maxEjectionTime(),
                redundant.maxEjectedPercent(),
                redundant.panicPercent(),
                redundant.slowStart(),
                redundant.outlierFactor(),
                redundant.outlierInterval(),
                redundant.outlierCalls(),
                redundant.timeout(),
                redundant.delay(),
                redundant.tolerance());
    }

    /** Returns a violation for each attribute that is out of range. */
    public List<Violation> violations() {
        List<Violation> found = new ArrayList<>();
        require(ejectAfter >= 0, "ejectAfter", ejectAfter, "0 (never) or more", found);
        require(ejectionTime >= 1, "ejectionTime", ejectionTime, "1 or more", found);
        require(
                maxEjectionTime >= ejectionTime,
                "maxEjectionTime",
                maxEjectionTime,
                "at least ejectionTime, which is " + ejectionTime,
                found);
        require(isPercentage(maxEjectedPercent), "maxEjectedPercent", maxEjectedPercent, "0 to 100", found);
        require(isPercentage(panicPercent), "panicPercent", panicPercent, "0 to 100", found);
        require(slowStart >= 0, "slowStart", slowStart, "0 (none) or more", found);
        require(isFiniteAndNotNegative(outlierFactor), "outlierFactor", outlierFactor, "0 (never) or more", found);
        require(outlierInterval >= 1, "outlierInterval", outlierInterval, "1 or more", found);
        require(outlierCalls >= 1, "outlierCalls", outlierCalls, "1 or more", found);
        require(timeout >= 0, "timeout", timeout, "0 (any time) or more", found);
        require(delay >= 0, "delay", delay, "0 or more", found);
        require(isFiniteAndNotNegative(tolerance), "tolerance", tolerance, "0 or more", found);
        return found;
    }

    /**
     * Validates {@code maxAttempts} and the budget settings, and returns a violation for each value that is out of
     * range.
     */
    public static List<Violation> limitViolations(long maxAttempts, double budgetRatio, double budgetFloor) {
        List<Violation> found = new ArrayList<>(new BudgetNumbers(budgetRatio, budgetFloor).violations());
        require(maxAttempts >= 0, "maxAttempts", maxAttempts, "0 (all instances) or more", found);
        return found;
    }

    private static boolean isPercentage(int percent) {
        return percent >= 0 && percent <= 100;
    }

    private static boolean isFiniteAndNotNegative(double number) {
        return number >= 0 && number < Double.POSITIVE_INFINITY;
    }

    private static void require(
            boolean allowed, String attribute, Number value, String values, List<Violation> violations) {
        if (!allowed) {
            violations.add(new Violation(attribute, value.toString(), values));
        }
    }
}
