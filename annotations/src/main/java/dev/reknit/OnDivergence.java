package dev.reknit;

/** The reaction when a replayed {@link Journaled} call has different effects than the original call. */
public enum OnDivergence {
    /** Fails recovery: the constructor throws {@link StateRecoveryException}, and the store stays unchanged. */
    REFUSE,

    /** Logs one error, and continues with the replayed state. The next checkpoint makes that state permanent. */
    LOG
}
