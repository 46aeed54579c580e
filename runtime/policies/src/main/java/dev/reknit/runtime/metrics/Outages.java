package dev.reknit.runtime.metrics;

import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The outages of a method. An outage begins with a call whose caller sees a failure, and ends with the next successful
 * call. The end is known only while successes are counted, so any other time is neither up nor down, and its failures
 * are left out. Thread-safe.
 *
 * @hidden Internal; not part of the API.
 */
public final class Outages {
    private final MeterSet meters;
    private final LongSupplier nanoTime;
    private final AvailabilityHistory availability;

    /** Is down while successes are not counted. */
    private final AvailabilityHistory observation;

    private volatile boolean shown;

    Outages(MeterSet meters, LongSupplier nanoTime, long sinceNanos) {
        this.meters = meters;
        this.nanoTime = nanoTime;
        this.availability = new AvailabilityHistory(sinceNanos);
        this.observation = new AvailabilityHistory(sinceNanos);
        followCounting(sinceNanos);
    }

    /** Adds the reliability gauges to a set. */
    public static void show(MeterSet set, Supplier<AvailabilityHistory.Tally> seen) {
        set.gauge(Catalogue.RELIABILITY_CHANGES, () -> seen.get().failures(), "down");
        set.gauge(Catalogue.RELIABILITY_CHANGES, () -> seen.get().repairs(), "up");
        set.gauge(Catalogue.RELIABILITY_TIME, () -> seen.get().downNanos(), "down");
        set.gauge(Catalogue.RELIABILITY_TIME, () -> seen.get().upNanos(), "up");
    }

    void failed() {
        if (meters.countsSuccesses() && !availability.isDown()) {
            availability.fails(nanoTime.getAsLong());
            if (!shown) {
                shown = true;
                show(meters, () -> seen(AvailabilityHistory.EVER));
            }
        }
    }

    /** Ends the current outage, because a call has succeeded. */
    void end() {
        if (availability.isDown()) {
            availability.works(nanoTime.getAsLong());
        }
    }

    /** Begins or ends the observation, if the counting of successes has been switched. */
    void followCounting(long now) {
        if (meters.countsSuccesses()) {
            observation.works(now);
        } else {
            availability.works(now);
            observation.fails(now);
        }
    }

    /** As {@link AvailabilityHistory#seen}. */
    public AvailabilityHistory.Tally seen(long windowNanos) {
        long now = nanoTime.getAsLong();
        followCounting(now); // The switch may have missed this object while it was being created.
        AvailabilityHistory.Tally all = availability.seen(now, windowNanos);
        long upNanos = all.upNanos() - observation.seen(now, windowNanos).downNanos();
        return new AvailabilityHistory.Tally(all.failures(), Math.max(0, upNanos), all.repairs(), all.downNanos());
    }
}
