package dev.reknit.runtime.metrics;

import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The outages of a method. An outage begins with a call whose caller sees a failure, and ends with the next successful
 * call. The end is known only while successes are counted; otherwise each failed call counts as one failure.
 * Thread-safe.
 *
 * @hidden Internal; not part of the API.
 */
public final class Outages {
    private final MeterSet meters;
    private final LongSupplier nanoTime;
    private final AvailabilityHistory availability;
    private volatile boolean shown;

    Outages(MeterSet meters, LongSupplier nanoTime, long sinceNanos) {
        this.meters = meters;
        this.nanoTime = nanoTime;
        this.availability = new AvailabilityHistory(sinceNanos);
    }

    /** Adds the reliability gauges to a set. */
    public static void show(MeterSet set, Supplier<AvailabilityHistory.Tally> seen) {
        set.gauge(Catalogue.RELIABILITY_CHANGES, () -> seen.get().failures(), "down");
        set.gauge(Catalogue.RELIABILITY_CHANGES, () -> seen.get().repairs(), "up");
        set.gauge(Catalogue.RELIABILITY_TIME, () -> seen.get().downNanos(), "down");
        set.gauge(Catalogue.RELIABILITY_TIME, () -> seen.get().upNanos(), "up");
    }

    void failed() {
        if (!meters.countsSuccesses()) {
            availability.failsOnce(nanoTime.getAsLong());
        } else if (!availability.isDown()) {
            availability.fails(nanoTime.getAsLong());
            if (!shown) {
                shown = true;
                show(meters, () -> seen(AvailabilityHistory.EVER));
            }
        }
    }

    /** Ends the current outage, because a call has succeeded or successes are no longer counted. */
    void end() {
        if (availability.isDown()) {
            availability.works(nanoTime.getAsLong());
        }
    }

    /** As {@link AvailabilityHistory#seen}. */
    public AvailabilityHistory.Tally seen(long windowNanos) {
        return availability.seen(nanoTime.getAsLong(), windowNanos);
    }
}
