package dev.reknit.runtime;

/**
 * The order in which policies surround a call, outermost first. State policies ({@code Atomic},
 * {@code Checkpointed}, {@code Journaled}) come inside all of these, around each attempt.
 *
 * @apiNote SPI, for authors of extensions.
 */
public enum Position {
    /** Skips the call unless this process is the leader. */
    LEADER,
    /** Supplies a result for a failed call. */
    FALLBACK,
    /** Retries the call. */
    RETRY,
    /** Rejects calls that would most likely fail. */
    CIRCUIT_BREAKER,
    /** Limits the rate of calls. */
    RATE_LIMIT,
    /** Ends attempts that take too long. */
    TIMEOUT,
    /** Limits concurrency. */
    BULKHEAD,
    /** Provides mutual exclusion across processes. */
    LOCK,
    /** Starts a second attempt beside one that is slow. */
    HEDGE,
    /** Tries instances or alternates. */
    REDUNDANT,
    /** Rolls back the file changes of a failed attempt. */
    FILES,
    /** Injects faults in tests. */
    CHAOS
}
