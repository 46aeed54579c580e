package dev.reknit.runtime.state;

/**
 * Specifies whether a call waits until the changes that it may have read are durable. A journaled call releases its
 * object's lock before its record is fsynced, so the next call can see changes that a crash would lose.
 *
 * @hidden Internal; not part of the API.
 */
public enum ReadDurability {
    /** The call waits. This applies if it has failed or is atomic, or its method has its own {@code @Checkpointed}. */
    DURABLE,

    /** No extra wait: the call is as durable as its own journal record, or as the call of which it is an attempt. */
    JOURNALED,

    /** The call does not wait: its method is checkpointed only because the class is annotated. It returns a value. */
    VALUE,

    /** Like {@link #VALUE}, for a method that returns nothing. */
    VOID
}
