package dev.reknit.runtime.metrics;

/**
 * The metrics {@code ft.ratelimit.*}.
 *
 * @hidden Internal; not part of the API.
 */
public final class RateLimitMeters {
    private final Counter permitted;
    private final Counter rejected;

    /** The meters of a method. */
    public RateLimitMeters(MeterSet set) {
        permitted = set.counter(Catalogue.RATE_LIMIT_CALLS, "permitted");
        rejected = set.counter(Catalogue.RATE_LIMIT_CALLS, "rejected");
    }

    /** Returns the counter of permitted attempts. */
    public Counter permitted() {
        return permitted;
    }

    /** Counts a permitted or rejected attempt. */
    public void asked(boolean passed) {
        (passed ? permitted : rejected).increment();
    }
}
