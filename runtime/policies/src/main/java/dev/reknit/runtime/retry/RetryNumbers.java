package dev.reknit.runtime.retry;

import dev.reknit.Backoff;
import dev.reknit.Retry;
import dev.reknit.runtime.Violation;
import dev.reknit.runtime.budget.BudgetNumbers;
import dev.reknit.runtime.time.Nanos;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;

/**
 * The numeric attributes of a {@link Retry}, and their allowed ranges. The runtime fills it from the annotation and the
 * weaver from the class file, so both apply the same rules.
 */
public record RetryNumbers(
        int maxRetries,
        long delay,
        ChronoUnit delayUnit,
        long maxDuration,
        ChronoUnit durationUnit,
        long jitter,
        Backoff backoff,
        double factor,
        long maxDelay,
        BudgetNumbers budget) {
    static RetryNumbers of(Retry retry) {
        return new RetryNumbers(
                retry.maxRetries(),
                retry.delay(),
                retry.delayUnit(),
                retry.maxDuration(),
                retry.durationUnit(),
                retry.jitter(),
                retry.backoff(),
                retry.factor(),
                retry.maxDelay(),
                new BudgetNumbers(retry.budgetRatio(), retry.budgetFloor()));
    }

    /** Returns a violation for each attribute that is out of range. */
    public List<Violation> violations() {
        return violations(/* ignoresDefaultLimit= */ false);
    }

    /**
     * Returns the invalid values.
     *
     * @param ignoresDefaultLimit true for a step of a workflow, and with a {@code callTimeout}, where the default
     *     {@code maxDuration} does not apply
     */
    public List<Violation> violations(boolean ignoresDefaultLimit) {
        List<Violation> found = new ArrayList<>();
        require(maxRetries >= -1, "maxRetries", maxRetries, "-1 (no limit), 0 or more", found);
        require(delay >= 0, "delay", delay, "0 or more", found);
        require(maxDuration >= 0, "maxDuration", maxDuration, "0 (no limit) or more", found);
        require(jitter >= 0, "jitter", jitter, "0 or more", found);
        require(factor >= 1 && factor < Double.POSITIVE_INFINITY, "factor", factor, "1 or more, finite", found);
        require(
                backoff == Backoff.FIXED || maxDelay >= delay,
                "maxDelay",
                maxDelay,
                "at least delay, which is " + delay,
                found);
        require(
                maxDuration <= 0
                        || durationExceedsDelay()
                        || (ignoresDefaultLimit
                                && Nanos.of(maxDuration, durationUnit) == RetryPolicy.DEFAULT_MAX_DURATION_NANOS),
                "maxDuration",
                maxDuration + " " + durationUnit.name(),
                "0 (no limit) or more than delay, which is " + delay + " " + delayUnit.name(),
                found);
        found.addAll(budget.violations());
        return found;
    }

    /** Checks the proportional jitter. */
    public static List<Violation> jitterViolations(double jitterRatio) {
        return jitterRatio >= 0 && jitterRatio <= 1
                ? List.of()
                : List.of(new Violation("jitterRatio", Double.toString(jitterRatio), "0 (off) to 1"));
    }

    /** Checks the limit of the whole call. */
    public static List<Violation> callTimeoutViolations(long callTimeout, boolean awaitRecovery) {
        List<Violation> found = new ArrayList<>();
        require(callTimeout >= 0, "callTimeout", callTimeout, "0 (no limit) or more", found);
        require(
                callTimeout != 0 || !awaitRecovery,
                "awaitRecovery",
                true,
                "true only with a callTimeout, which limits the wait",
                found);
        return found;
    }

    private boolean durationExceedsDelay() {
        return Nanos.of(maxDuration, durationUnit) > Nanos.of(delay, delayUnit);
    }

    private static void require(
            boolean allowed, String attribute, Object value, String values, List<Violation> violations) {
        if (!allowed) {
            violations.add(new Violation(attribute, value.toString(), values));
        }
    }
}
