package dev.reknit.runtime.view;

/**
 * A snapshot of a circuit breaker.
 *
 * @param name the method, with the key if it has one, or the breaker's explicit name
 * @param state the state, such as {@code CLOSED}
 * @param halfOpenInMillis the remaining time for which all calls are rejected; 0 unless the breaker is open
 * @param calls the number of outcomes in the window; 0 unless the breaker is closed
 * @param failedCalls the number of failures in the window
 * @param slowCalls the number of slow calls in the window
 * @param requestVolumeThreshold the number of outcomes required before the breaker can open
 * @param failureRatio the fraction of failures that opens the breaker
 * @param slowCallMillis the duration beyond which a call counts as slow; 0 if calls are not timed
 * @param slowCallRatio the fraction of slow calls that opens the breaker
 * @param delayMillis how long the breaker stays open
 * @param successThreshold the number of trial calls that must succeed
 * @param failures the number of failed calls since the breaker was created
 * @param rejected the number of rejected calls
 * @param opened how often the breaker has opened
 */
public record BreakerView(
        String name,
        String state,
        long halfOpenInMillis,
        int calls,
        int failedCalls,
        int slowCalls,
        int requestVolumeThreshold,
        double failureRatio,
        long slowCallMillis,
        double slowCallRatio,
        long delayMillis,
        int successThreshold,
        long failures,
        long rejected,
        long opened) {}
