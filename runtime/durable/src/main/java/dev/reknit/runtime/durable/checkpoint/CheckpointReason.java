package dev.reknit.runtime.durable.checkpoint;

/** The cause of a checkpoint. */
public enum CheckpointReason {
    /** The configured number of calls has changed the object. */
    EVERY,
    /** The configured interval has elapsed since the object was changed. */
    INTERVAL,

    /** The redo records since the last checkpoint have reached their limit. */
    LOG_SIZE,
    /** An event occurred for which a checkpoint is configured. */
    EVENT,
    /** The application or an operator has requested a checkpoint. */
    ASKED,
    /** The object has changes that the journal lacks, and no interval. */
    UNSAVED,
    /** The application releases the object. */
    RELEASED,
    /** The store is about to be closed. */
    SHUTDOWN
}
