package dev.reknit;

import java.time.Duration;

/**
 * Thrown when a call exceeds a {@link RateLimit}. The method was not called. {@link Retry} waits for
 * {@link #retryAfter()} before the next attempt.
 */
public final class RateLimitException extends FaultToleranceException implements RetryAfter {
    private static final long serialVersionUID = 1;

    private final Duration retryAfter;

    /**
     * Creates the exception.
     *
     * @param message the method, the numbers, and how to fix it
     * @param retryAfter the time until the next permit
     */
    public RateLimitException(String message, Duration retryAfter) {
        this(message, retryAfter, /* writableStackTrace= */ true);
    }

    /**
     * Creates the exception, with or without a stack trace.
     *
     * @param writableStackTrace false to omit the stack trace, as for most rejections of an overload
     */
    public RateLimitException(String message, Duration retryAfter, boolean writableStackTrace) {
        super("RateLimit", message, writableStackTrace);
        this.retryAfter = retryAfter;
    }

    /** Returns the time until the next permit, unless another call takes it first; more than zero. */
    @Override
    public Duration retryAfter() {
        return retryAfter;
    }
}
