package dev.reknit.runtime.config;

import dev.reknit.runtime.time.Nanos;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds durations that no attempt can reach, because the method's {@link dev.reknit.Timeout} ends the attempt first.
 * Each value is valid by itself, but one of the policies never acts. The runtime applies this check to configured
 * annotations, and the weaver to class files.
 *
 * @hidden Internal; not part of the API.
 */
public final class UnreachedDurations {
    private static final String TIMEOUT = "Timeout";

    private final long limitNanos;
    private final List<Found> found = new ArrayList<>();

    private UnreachedDurations(Values timeout) {
        this.limitNanos = timeout.nanos("value", "unit");
    }

    /** The attribute values of a policy. */
    public interface Values {
        /** Returns the simple name of the annotation. */
        String name();

        /** Returns the value of an integer attribute. */
        long number(String attribute);

        /** Returns the value of a floating-point attribute. */
        double real(String attribute);

        /** Returns the value of a unit attribute. */
        ChronoUnit unit(String attribute);

        /** Returns whether a pair of included and excluded failure lists selects timeouts. */
        boolean isForTimeouts(String on, String except);

        /** Returns a duration in nanoseconds, given the names of its amount and unit attributes. */
        private long nanos(String amount, String unit) {
            return Nanos.of(number(amount), unit(unit));
        }
    }

    /**
     * A duration that is not reached.
     *
     * @param policy the simple name of its annotation
     * @param attribute its name
     * @param message the consequence and the fix
     */
    public record Found(String policy, String attribute, String message) {}

    /**
     * Checks the policies of a method.
     *
     * @param outermostFirst their annotations
     */
    public static List<Found> among(List<? extends Values> outermostFirst) {
        int at = 0;
        while (at < outermostFirst.size() && !outermostFirst.get(at).name().equals(TIMEOUT)) {
            at++;
        }
        if (at == outermostFirst.size() || outermostFirst.get(at).number("value") <= 0) {
            return List.of();
        }
        UnreachedDurations durations = new UnreachedDurations(outermostFirst.get(at));
        for (int i = 0; i < outermostFirst.size(); i++) {
            durations.check(outermostFirst.get(i), i > at);
        }
        return durations.found;
    }

    private void check(Values policy, boolean insideTimeout) {
        switch (policy.name()) {
            case "Hedge" -> checkHedge(policy);
            case "CircuitBreaker" -> checkBreaker(policy);
            case "Bulkhead" -> checkBulkhead(policy, insideTimeout);
            case "Retry" -> checkRetry(policy, insideTimeout);
            default -> {}
        }
    }

    private void checkHedge(Values hedge) {
        long delay = hedge.nanos("delay", "delayUnit");
        if (hedge.real("quantile") == 0 && delay >= limitNanos) {
            add(hedge, "delay", delay, "so no hedged attempt ever starts; lower delay, or raise Timeout.value");
        }
    }

    /**
     * Equal durations are allowed: an attempt that times out then also counts as slow, which may open the breaker
     * sooner.
     */
    private void checkBreaker(Values breaker) {
        long slow = breaker.nanos("slowCall", "slowCallUnit");
        if (slow > limitNanos) {
            add(
                    breaker,
                    "slowCall",
                    slow,
                    "so attempts time out before they count as slow; lower slowCall, or raise Timeout.value");
        }
    }

    private void checkBulkhead(Values bulkhead, boolean insideTimeout) {
        long wait = bulkhead.nanos("maxWait", "maxWaitUnit");
        if (insideTimeout && bulkhead.number("waitingTaskQueue") > 0 && wait >= limitNanos) {
            add(bulkhead, "maxWait", wait, "so none waits that long; lower maxWait, or raise Timeout.value");
        }
    }

    private void checkRetry(Values retry, boolean insideTimeout) {
        if (retry.number("maxRetries") == 0) {
            return;
        }
        long maxDuration = retry.nanos("maxDuration", "durationUnit");
        long shortest = retry.nanos("delay", "delayUnit") - retry.nanos("jitter", "jitterDelayUnit");
        if (insideTimeout && shortest >= limitNanos) {
            add(retry, "delay", shortest, "so no retry ever starts; lower delay, or raise Timeout.value");
        } else if (!insideTimeout
                && maxDuration > 0
                && maxDuration <= limitNanos
                && retry.isForTimeouts("retryOn", "abortOn")) {
            add(
                    retry,
                    "maxDuration",
                    maxDuration,
                    "so an attempt that times out is never retried; raise maxDuration, or lower Timeout.value");
        }
    }

    private void add(Values policy, String attribute, long nanos, String consequence) {
        found.add(new Found(
                policy.name(),
                attribute,
                "is " + Nanos.text(nanos) + ", and @Timeout ends attempts after " + Nanos.text(limitNanos) + ", "
                        + consequence));
    }
}
