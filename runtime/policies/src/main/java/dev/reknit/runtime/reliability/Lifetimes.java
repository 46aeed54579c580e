package dev.reknit.runtime.reliability;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.MethodStatus;
import dev.reknit.runtime.States;
import dev.reknit.runtime.metrics.AvailabilityHistory;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The observed uptime, downtime and failures of a method, pool or instance.
 *
 * <p>For an instance behind a {@link dev.reknit.Redundant} field, and for the whole pool, an outage begins with the
 * first failed call and ends with the next successful call. A repair is therefore recorded only when a call discovers
 * it. The same applies to a method while successes are counted. At other times a method is not observed, and a
 * method that never was has no entry.
 *
 * @param subject the method; the field; or the field, a slash, and the instance
 * @param failures how often the subject went down
 * @param upNanos the total uptime
 * @param repairs how often the subject recovered
 * @param downNanos the total downtime, including a current outage
 * @param members for a pool, the number of instances; otherwise 0
 * @param needed for a pool, the number of instances that must work for the pool to work; otherwise 0
 */
public record Lifetimes(
        String subject, long failures, long upNanos, long repairs, long downNanos, int members, int needed) {

    /**
     * Returns the observations of this run, and of earlier runs that a store has recorded: methods, then pools, each
     * followed by its instances.
     */
    public static List<Lifetimes> of(Environment environment) {
        return observed(
                LifetimeHistory.of(environment).addedTo(ofThisRun(environment, AvailabilityHistory.EVER)), environment);
    }

    /**
     * Returns the recent observations of this run, with a resolution of one minute.
     *
     * @throws IllegalArgumentException unless the window is from a minute to a day
     */
    public static List<Lifetimes> ofLast(Duration window, Environment environment) {
        if (window.toMinutes() < 1 || window.compareTo(Duration.ofNanos(AvailabilityHistory.LONGEST_WINDOW)) > 0) {
            throw new IllegalArgumentException("window = " + window + "; allowed: from a minute to a day");
        }
        return observed(ofThisRun(environment, window.toNanos()), environment);
    }

    private static List<Lifetimes> observed(List<Lifetimes> all, Environment environment) {
        Set<Lifetimes> unobserved = environment.states().methods().stream()
                .map(each -> of(each.meters().subject(), AvailabilityHistory.Tally.NONE, 0, 0))
                .collect(Collectors.toSet());
        return all.stream().filter(each -> !unobserved.contains(each)).toList();
    }

    static List<Lifetimes> ofThisRun(Environment environment, long windowNanos) {
        Map<String, Lifetimes> found = new LinkedHashMap<>();
        for (MethodStatus each : environment.states().methods()) {
            String subject = each.meters().subject();
            found.merge(subject, of(subject, each.outages().seen(windowNanos), 0, 0), Lifetimes::plus);
        }
        for (States.Entry<Observed> each : environment.states().all(Observed.class)) {
            each.state()
                    .lifetimes(environment.clock().nanoTime(), windowNanos)
                    .forEach(seen -> found.merge(seen.subject, seen, Lifetimes::plus));
        }
        return List.copyOf(found.values());
    }

    /**
     * Converts the tally of an availability history.
     *
     * @hidden Internal; not part of the API.
     */
    public static Lifetimes of(String subject, AvailabilityHistory.Tally seen, int members, int needed) {
        return new Lifetimes(
                subject, seen.failures(), seen.upNanos(), seen.repairs(), seen.downNanos(), members, needed);
    }

    /** Returns the sum of two observations of one subject. */
    public Lifetimes plus(Lifetimes other) {
        return new Lifetimes(
                subject,
                failures + other.failures,
                upNanos + other.upNanos,
                repairs + other.repairs,
                downNanos + other.downNanos,
                Math.max(members, other.members),
                Math.max(needed, other.needed));
    }

    /** A subject whose failures and repairs are recorded. */
    public interface Observed {
        /** Returns the observations of the subject and its members; see {@link AvailabilityHistory#seen}. */
        List<Lifetimes> lifetimes(long now, long windowNanos);
    }

    /** Returns the estimates at a confidence level, such as 0.9. */
    public Estimate estimate(double confidence) {
        return new Estimate(this, confidence);
    }
}
