package dev.reknit.runtime;

/**
 * The order in which policies surround a call, outermost first. State policies ({@code Atomic},
 * {@code Checkpointed}, {@code Journaled}) come inside all of these, around each attempt.
 *
 * @apiNote SPI, for authors of extensions.
 */
public enum Position {
    /** Does nothing where another program leads. */
    LEADER,
    /** Answers when all else failed. */
    FALLBACK,
    /** Makes the call again. */
    RETRY,
    /** Refuses calls that would most likely fail. */
    CIRCUIT_BREAKER,
    /** Refuses calls that come too fast. */
    RATE_LIMIT,
    /** Ends attempts that take too long. */
    TIMEOUT,
    /** Refuses calls that are too many at a time. */
    BULKHEAD,
    /** Lets one at a time in, among several programs. */
    LOCK,
    /** Starts a second attempt beside one that is slow. */
    HEDGE,
    /** Tries instances or alternates. */
    REDUNDANT,
    /** Puts files back that a failed attempt has changed. */
    FILES,
    /** Makes attempts fail on purpose. */
    CHAOS
}
