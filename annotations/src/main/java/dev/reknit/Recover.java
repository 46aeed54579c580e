package dev.reknit;

/** Determines when an object of a {@link Checkpointed} class recovers its saved state. */
public enum Recover {
    /** The object recovers its state at the end of its construction. */
    AUTO,

    /**
     * The object recovers its state when the application calls {@code Checkpoints.recover}. Until then, the object has
     * its initial state.
     */
    MANUAL
}
