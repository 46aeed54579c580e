package dev.reknit;

/** The algorithm of a {@link RateLimit}. */
public enum RateLimitType {
    /**
     * Fixed windows, each of which permits {@link RateLimit#value()} calls. The first window begins with the first
     * call; an expired window is replaced when a call finds its permits used up. A call is rejected only if the full
     * number of calls was permitted within the last {@link RateLimit#window()}. At a window boundary, up to twice the
     * limit can pass within one window length. This is the cheapest type, because it does not read the clock while
     * permits remain.
     */
    FIXED,

    /**
     * A sliding window: no period of length {@link RateLimit#window()} has more than {@link RateLimit#value()} calls.
     * It stores 8 bytes per permit, and reads the clock in every call.
     */
    ROLLING,

    /**
     * A token bucket of capacity {@link RateLimit#value()}, refilled evenly over {@link RateLimit#window()}. It starts
     * with one permit, or full if it is keyed or shared. The time between permits is rounded up to whole nanoseconds.
     * Reads the clock in every call.
     */
    SMOOTH
}
