package dev.reknit;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A call was rejected because its {@link CircuitBreaker} is open, or half-open with all trials under way. The method
 * was not run.
 *
 * <p>It does not implement {@link RetryAfter}, because an enclosing {@link Retry} would then wait for the whole delay.
 * If you want that, set {@link Retry#delay()}.
 */
public final class CircuitBreakerOpenException extends FaultToleranceException {
    private static final long serialVersionUID = 1;

    private final String breaker;
    private final BreakerState state;
    private final Duration untilHalfOpen;
    private final transient @Nullable Throwable lastFailure;

    /**
     * Creates the exception.
     *
     * @param breaker the method, or the name of the breaker
     * @param state the state in which the breaker rejected the call
     * @param untilHalfOpen how long calls will still be rejected at least; zero if that is not known
     */
    public CircuitBreakerOpenException(String breaker, BreakerState state, Duration untilHalfOpen) {
        this(breaker, state, untilHalfOpen, null, "");
    }

    /**
     * Creates the exception with the last failure that the breaker has recorded.
     *
     * @param lastFailure null if none is known
     * @param description the text for that failure in the message; empty for none
     */
    public CircuitBreakerOpenException(
            String breaker,
            BreakerState state,
            Duration untilHalfOpen,
            @Nullable Throwable lastFailure,
            String description) {
        this(breaker, state, untilHalfOpen, lastFailure, description, /* writableStackTrace= */ true);
    }

    /**
     * Creates the exception, with or without a stack trace.
     *
     * @param writableStackTrace false to omit the stack trace, as for most rejections of an overload
     */
    public CircuitBreakerOpenException(
            String breaker,
            BreakerState state,
            Duration untilHalfOpen,
            @Nullable Throwable lastFailure,
            String description,
            boolean writableStackTrace) {
        super(
                "CircuitBreaker",
                message(breaker, state, untilHalfOpen)
                        + (description.isEmpty() ? "" : "; the last failure was " + description),
                writableStackTrace);
        this.lastFailure = lastFailure;
        this.breaker = breaker;
        this.state = state;
        this.untilHalfOpen = untilHalfOpen;
    }

    private static String message(String breaker, BreakerState state, Duration untilHalfOpen) {
        return switch (state) {
            case FORCED_OPEN -> breaker + ": rejected, its circuit breaker is forced open; reset it to admit calls";
            case HALF_OPEN ->
                breaker + ": rejected, its circuit breaker is half-open and all trial calls are in progress; retry"
                        + " when they have finished";
            default ->
                breaker + ": rejected, its circuit breaker is open; the next trial is in " + untilHalfOpen.toMillis()
                        + "ms";
        };
    }

    /**
     * The method, such as {@code Mirror.fetch(String)}, or the {@linkplain CircuitBreaker#name() name} of the breaker.
     */
    public String breaker() {
        return breaker;
    }

    /** Returns the state of the breaker: {@code OPEN}, {@code HALF_OPEN} or {@code FORCED_OPEN}. */
    public BreakerState state() {
        return state;
    }

    /** Returns the minimum time for which calls are still rejected; zero unless {@code OPEN}. */
    public Duration untilHalfOpen() {
        return untilHalfOpen;
    }

    /**
     * Returns the last failure that the breaker has recorded. That failure belongs to an earlier call. It is not set as
     * the {@linkplain #getCause() cause}, so that code that inspects causes does not mistake it for the outcome of the
     * rejected call. It may contain another caller's data, so the message names only its class.
     *
     * @return null if the breaker was forced open or has seen only slow calls, and after deserialization
     */
    public @Nullable Throwable lastFailure() {
        return lastFailure;
    }
}
