package dev.reknit.runtime.state;

/**
 * What the caller of a method learns of the calls that others have made on its object before.
 *
 * @hidden Internal; not part of the API.
 */
public enum Answer {
    /** It must not rest on one that is not safe: the call has failed, is atomic, or its method has a {@code @Checkpointed} of its own. */
    SAFE,

    /** It is as safe as the method's own entry in the journal, or as the call that it is an attempt of. */
    JOURNALED,

    /** A method returns something that is checkpointed only since its class is. It has not asked to wait. */
    VALUE,

    /** The same, but it returns nothing. */
    VOID
}
