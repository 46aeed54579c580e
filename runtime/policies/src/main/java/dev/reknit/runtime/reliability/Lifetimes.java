package dev.reknit.runtime.reliability;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.MethodStatus;
import dev.reknit.runtime.States;
import dev.reknit.runtime.metrics.Lifeline;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The observed uptime, downtime and failures of a method, pool or instance.
 *
 * <p>Of an instance behind a {@link dev.reknit.Redundant} field, and of the whole pool, a failure begins with the first
 * call that fails and ends with the next that succeeds; so it is repaired when a call finds that out. The same holds
 * for a method while successes are counted; otherwise each call that fails for its caller is a failure, and times of
 * repair are not known.
 *
 * @param subject the method; the field; or the field, a slash, and the instance
 * @param failures how often it went down
 * @param upNanos how long it worked in all
 * @param repairs how often it came back
 * @param downNanos the total downtime, including a current outage
 * @param members of a pool: how many instances it has; else 0
 * @param needed of a pool: how many of them must work for the pool to work; else 0
 */
public record Lifetimes(
        String subject, long failures, long upNanos, long repairs, long downNanos, int members, int needed) {

    /**
     * Returns the observations of this run, and of earlier runs that a store has recorded: methods, then pools, each
     * followed by its instances.
     */
    public static List<Lifetimes> of(Environment environment) {
        return LifetimeHistory.of(environment).addedTo(ofThisRun(environment, Lifeline.EVER));
    }

    /**
     * Returns the recent observations of this run, with a resolution of one minute.
     *
     * @throws IllegalArgumentException unless the window is from a minute to a day
     */
    public static List<Lifetimes> ofLast(Duration window, Environment environment) {
        if (window.toMinutes() < 1 || window.compareTo(Duration.ofNanos(Lifeline.LONGEST_WINDOW)) > 0) {
            throw new IllegalArgumentException("window = " + window + "; allowed: from a minute to a day");
        }
        return ofThisRun(environment, window.toNanos());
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
     * Converts the tally of a lifeline.
     *
     * @hidden Internal; not part of the API.
     */
    public static Lifetimes of(String subject, Lifeline.Tally seen, int members, int needed) {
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
        /** Returns the observations of the subject and its members; see {@link Lifeline#seen}. */
        List<Lifetimes> lifetimes(long now, long windowNanos);
    }

    /** Returns the estimates at a confidence level, such as 0.9. */
    public Estimate estimate(double confidence) {
        return new Estimate(this, confidence);
    }
}
