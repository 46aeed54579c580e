package dev.reknit.runtime.reliability;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.MethodStatus;
import dev.reknit.runtime.States;
import dev.reknit.runtime.metrics.Lifeline;
import dev.reknit.runtime.view.Viewed;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * How long something worked, and how often it failed.
 *
 * <p>Of an instance behind a {@link dev.reknit.Redundant} field, and of the whole pool, a failure begins with the first call that
 * fails and ends with the next that succeeds; so it is repaired when a call finds that out. The same holds for a method while
 * successes are counted; otherwise each call that fails for its caller is a failure, and times of repair are not known.
 *
 * @param subject the method; the field; or the field, a slash, and the instance
 * @param failures how often it went down
 * @param upNanos how long it worked in all
 * @param repairs how often it came back
 * @param downNanos how long it was down in all, with an outage that goes on
 * @param members of a pool: how many instances it has; else 0
 * @param needed of a pool: how many of them must work for the pool to work; else 0
 */
public record Lifetimes(
        String subject, long failures, long upNanos, long repairs, long downNanos, int members, int needed) {

    /** What has been seen in a program, and in earlier runs that a store knows of: methods, then pools, each followed by its instances. */
    public static List<Lifetimes> of(Environment environment) {
        return LifetimeHistory.of(environment).addedTo(ofThisRun(environment, Lifeline.EVER));
    }

    /**
     * What has been seen lately in this run, to the minute.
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
     * What a lifeline has seen.
     *
     * @hidden Internal; not part of the API.
     */
    public static Lifetimes of(String subject, Lifeline.Tally seen, int members, int needed) {
        return new Lifetimes(
                subject, seen.failures(), seen.upNanos(), seen.repairs(), seen.downNanos(), members, needed);
    }

    /** The same of several with one name together. */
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

    /** Something whose failures and repairs are noted, as {@link Viewed} is for its state. */
    public interface Observed {
        /** What was seen of it and its parts, as {@link Lifeline#seen} tells it. */
        List<Lifetimes> lifetimes(long now, long windowNanos);
    }

    /** What follows from it, with bounds that hold the true value with this probability, such as 0.9. */
    public Estimate estimate(double confidence) {
        return new Estimate(this, confidence);
    }
}
