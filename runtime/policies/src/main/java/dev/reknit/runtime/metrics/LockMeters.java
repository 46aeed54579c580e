package dev.reknit.runtime.metrics;

/**
 * The metrics {@code ft.lock.*}.
 *
 * @hidden Internal; not part of the API.
 */
public final class LockMeters {
    private final Counter acquired;
    private final Counter rejected;
    private final Histogram waitingDuration;

    /** The meters of a method. */
    public LockMeters(MeterSet set) {
        acquired = set.counter(Catalogue.LOCK_CALLS, "acquired");
        rejected = set.counter(Catalogue.LOCK_CALLS, "rejected");
        waitingDuration = set.histogram(Catalogue.LOCK_WAITING_DURATION);
    }

    /** Counts an attempt that acquired the lock, and records its wait. */
    public void acquired(long waitedNanos) {
        acquired.increment();
        waitingDuration.record(waitedNanos);
    }

    /** Counts an attempt that did not acquire the lock in time. */
    public void rejected() {
        rejected.increment();
    }
}
