package dev.reknit;

/** Selects the instance of a pool that receives a call. */
public enum Strategy {
    /** Selects the first instance, in the given order, that is not ejected. The other instances are standbys. */
    FAILOVER,

    /** Selects each instance in turn. */
    ROUND_ROBIN,

    /**
     * Picks two instances at random, and selects the instance with fewer calls in progress. A slow instance gets fewer
     * calls, and no instance is flooded merely because it has just become the least loaded (Mitzenmacher, <cite>The
     * Power of Two Choices in Randomized Load Balancing</cite>, 2001).
     */
    LEAST_LOADED,

    /**
     * Selects the instance with the lowest recent latency. If it takes longer than {@link Redundant#delay()}, the call
     * is also sent to another instance. The first good answer wins, and the other call is cancelled. Intended for
     * idempotent methods.
     */
    FASTEST,

    /** Calls all instances at once; the caller gets the majority's answer. An instance that disagrees is ejected. */
    VOTE
}
