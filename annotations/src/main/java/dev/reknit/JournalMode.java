package dev.reknit;

/** How the {@link Journaled} calls of a durable class are logged. */
public enum JournalMode {
    /** {@link #EFFECTS}, unless the object is replicated or redundant, or its superclass logs calls. */
    AUTO,

    /** Each call logs its changes in a redo record. Its body runs once; recovery applies the record. */
    EFFECTS,

    /**
     * Each call logs its method and arguments, and recovery replays it. The body must be deterministic and free of
     * side effects. Replicated and redundant objects always log calls.
     */
    CALLS
}
