package dev.reknit.runtime.metrics;

import java.util.function.LongSupplier;

/**
 * The metrics {@code ft.bulkhead.*}.
 *
 * @hidden Internal; not part of the API.
 */
public final class BulkheadMeters {
    private final MeterSet set;
    private final Counter accepted;
    private final Counter rejected;
    private final Histogram runningDuration;
    private final Histogram waitingDuration;

    /**
     * Creates the meters of a method.
     *
     * @param running supplies the number of running attempts
     * @param waiting supplies the number of queued attempts
     */
    public BulkheadMeters(MeterSet set, LongSupplier running, LongSupplier waiting) {
        this.set = set;
        accepted = set.counter(Catalogue.BULKHEAD_CALLS, "accepted");
        rejected = set.counter(Catalogue.BULKHEAD_CALLS, "rejected");
        runningDuration = set.histogram(Catalogue.BULKHEAD_RUNNING_DURATION);
        waitingDuration = set.histogram(Catalogue.BULKHEAD_WAITING_DURATION);
        set.gauge(Catalogue.BULKHEAD_RUNNING, running);
        set.gauge(Catalogue.BULKHEAD_WAITING, waiting);
    }

    /** Returns the counter of attempts that obtained a permit. */
    public Counter accepted() {
        return accepted;
    }

    /**
     * Counts an attempt that got a permit.
     *
     * @param waitedNanos how long it waited
     * @param timedFor its sampling weight; 0 if it is not timed
     */
    public void accepted(long waitedNanos, int timedFor) {
        accepted.increment();
        if (timedFor > 0 && set.countsSuccesses()) {
            waitingDuration.record(waitedNanos, timedFor);
        }
    }

    /** Counts an attempt that was rejected or stopped waiting. */
    public void rejected() {
        rejected.increment();
    }

    /**
     * Records the release of a permit.
     *
     * @param nanos how long the attempt ran
     * @param timedFor its sampling weight; 0 if it is not timed
     */
    public void ended(long nanos, int timedFor) {
        if (timedFor > 0 && set.countsSuccesses()) {
            runningDuration.record(nanos, timedFor);
        }
    }
}
