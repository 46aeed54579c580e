package dev.reknit.runtime.metrics;

/**
 * The metrics {@code ft.timeout.*}.
 *
 * @hidden Internal; not part of the API.
 */
public final class TimeoutMeters {
    private final MeterSet set;
    private final Counter timedOut;
    private final Counter inTime;
    private final Histogram duration;

    /** The meters of a method. */
    public TimeoutMeters(MeterSet set) {
        this.set = set;
        timedOut = set.counter(Catalogue.TIMEOUT_CALLS, "true");
        inTime = set.counter(Catalogue.TIMEOUT_CALLS, "false");
        duration = set.histogram(Catalogue.TIMEOUT_DURATION);
    }

    /** Returns the counter of attempts that ended in time. */
    public Counter inTime() {
        return inTime;
    }

    /**
     * Counts an attempt that has finished or was abandoned.
     *
     * @param nanos how long it took
     * @param timedFor its sampling weight; 0 if it is not timed
     */
    public void ended(boolean late, long nanos, int timedFor) {
        (late ? timedOut : inTime).increment();
        if (timedFor > 0 && set.countsSuccesses()) {
            duration.record(nanos, timedFor);
        }
    }
}
