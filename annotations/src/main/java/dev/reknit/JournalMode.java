package dev.reknit;

/** How the {@link Journaled} calls of a durable class are logged. */
public enum JournalMode {
    /**
     * {@link #EFFECTS}, unless the class depends on replay. The weaver then chooses {@link #CALLS} and reports why.
     */
    AUTO,

    /** Each call logs its changes in a redo record. Its body runs once; recovery applies the record. */
    EFFECTS,

    /**
     * Each call logs its method and arguments, and recovery replays it. The body must be deterministic and free of
     * side effects. Replicated and redundant objects always log calls.
     */
    CALLS
}
