package dev.reknit;

/** The kind of sliding window over which a {@link CircuitBreaker} computes its failure ratio. */
public enum BreakerWindow {
    /** The latest {@link CircuitBreaker#requestVolumeThreshold()} outcomes, however old they are. */
    COUNT,

    /**
     * The outcomes of the latest {@link CircuitBreaker#windowDuration()}, once there are at least
     * {@link CircuitBreaker#requestVolumeThreshold()}. The window slides in tenths of its length. Each call then reads
     * the clock when it ends.
     */
    TIME
}
