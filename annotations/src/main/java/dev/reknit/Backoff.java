package dev.reknit;

/** The growth of the delay between attempts. Jitter is added afterwards. */
public enum Backoff {
    /** The same wait each time. */
    FIXED,

    /** Each wait is {@link Retry#factor()} times the one before, up to {@link Retry#maxDelay()}. */
    EXPONENTIAL,

    /**
     * The waits grow as the Fibonacci numbers 1, 2, 3, 5, 8, … times {@link Retry#delay()}, up to
     * {@link Retry#maxDelay()}: more slowly than by doubling.
     */
    FIBONACCI
}
