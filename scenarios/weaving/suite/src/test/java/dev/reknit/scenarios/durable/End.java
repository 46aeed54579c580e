package dev.reknit.scenarios.durable;

/** How a run of the application ends. */
public enum End {
    /** All changes are in a checkpoint. */
    CLEANLY,
    /** Only the journaled changes survive, in the journal. */
    KILLED
}
