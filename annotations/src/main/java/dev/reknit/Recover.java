package dev.reknit;

/** Determines when an object of a {@link Checkpointed} class recovers its saved state. */
public enum Recover {
    /** At the end of its construction. */
    AUTO,

    /** When the application calls {@code Checkpoints.recover}. Until then, the object has its initial state. */
    MANUAL
}
