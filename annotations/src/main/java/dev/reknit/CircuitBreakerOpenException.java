package dev.reknit;

import java.time.Duration;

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

    /**
     * Creates the exception.
     *
     * @param breaker the method, or the name of the breaker
     * @param state the state in which the breaker rejected the call
     * @param untilHalfOpen how long calls will still be rejected at least; zero if that is not known
     */
    public CircuitBreakerOpenException(String breaker, BreakerState state, Duration untilHalfOpen) {
        super("CircuitBreaker", message(breaker, state, untilHalfOpen), null);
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

    /** The method, such as {@code Mirror.fetch(String)}, or the {@linkplain CircuitBreaker#name() name} of the breaker. */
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
}
