package dev.reknit;

/** The state of a {@link CircuitBreaker}. */
public enum BreakerState {
    /** Calls are admitted, and their outcomes are recorded. */
    CLOSED,
    /** Calls are rejected. */
    OPEN,
    /** A few trial calls are admitted; the others are rejected. */
    HALF_OPEN,
    /** Calls are rejected until the breaker is reset. */
    FORCED_OPEN,
    /** All calls are admitted until the breaker is reset; failures are still counted. */
    FORCED_CLOSED,
    /** All calls are admitted and nothing is counted, until the breaker is reset. */
    DISABLED
}
