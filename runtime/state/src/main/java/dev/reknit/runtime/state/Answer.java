package dev.reknit.runtime.state;

/**
 * Specifies whether a call waits until the changes that it may have read are durable. A journaled call releases its
 * object's lock before its record is fsynced, so the next call can see changes that a crash would lose.
 *
 * @hidden Internal; not part of the API.
 */
public enum Answer {
    /**
     * The outcome may depend only on durable calls: the call failed, is atomic, or its method has its own
     * {@code @Checkpointed}.
     */
    SAFE,

    /** The outcome is as durable as the method's own journal record, or as the call of which it is an attempt. */
    JOURNALED,

    /**
     * The method returns a value, and is checkpointed only because its class is annotated. The method has not requested
     * to wait for durability.
     */
    VALUE,

    /** Like {@link #VALUE}, for a method that returns nothing. */
    VOID
}
