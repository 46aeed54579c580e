package dev.reknit.runtime.ratelimit;

import dev.reknit.runtime.time.Clock;

/**
 * A rate-limiting algorithm. Thread-safe. Only differences of times are used; if the clock goes back, calls are
 * rejected for at most one extra window.
 */
interface Limit {
    /** The result of {@link #take} for an admitted call. */
    long TAKEN = 0;

    /**
     * Tries to take a permit.
     *
     * @param clock read only if the decision needs it
     * @return {@link #TAKEN}, or the nanoseconds, 1 or more, until a permit may be available
     */
    default long take(Clock clock) {
        return take(1, clock);
    }

    /**
     * Like {@link #take(Clock)}, but takes all of the given permits or none. A request for more permits than the limit
     * allows takes the maximum allowed.
     */
    long take(int permits, Clock clock);

    /** Applies other settings of the same type; earlier calls still count. Must not be called concurrently. */
    void adopt(RateLimitSettings settings, Clock clock);

    /**
     * Takes further permits even if none are left, or returns permits if the difference is negative. Later calls wait
     * until a deficit is replenished. Must not be called concurrently, or with {@link #adopt}.
     */
    void settle(long difference, Clock clock);

    /** Returns the total number of permits taken. Exact while no call is in progress. */
    long accepted();

    /** Returns whether no earlier call restricts later ones, so that a new limit can replace this one. */
    boolean isIdle(long nowNanos);
}
