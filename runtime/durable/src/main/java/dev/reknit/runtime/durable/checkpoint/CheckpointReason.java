package dev.reknit.runtime.durable.checkpoint;

/** What made somebody write a checkpoint. */
public enum CheckpointReason {
    /** So many calls have changed something. */
    EVERY,
    /** So much time has passed since a change. */
    INTERVAL,

    /** The redo records since the last one have reached their limit. */
    LOG_SIZE,
    /** An event that it was to be written on. */
    EVENT,
    /** The program, or an operator, asked for it. */
    ASKED,
    /** Nobody has called the object for a while, so that perhaps nobody refers to it any more. */
    LEFT_ALONE,
    /** The program gives up the object. */
    RELEASED,
    /** The store is about to be closed. */
    SHUTDOWN
}
