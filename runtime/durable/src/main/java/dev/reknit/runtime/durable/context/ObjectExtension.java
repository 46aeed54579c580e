package dev.reknit.runtime.durable.context;

/**
 * An optional feature that follows the life cycle of one durable object, such as its outboxes or its replicas. It is
 * {@linkplain ObjectContext#extend added} before the object is recovered. Every method does nothing by default.
 */
public interface ObjectExtension {
    /**
     * The object has its stored state, and accepts calls. The caller holds its lock.
     *
     * @param foundAny whether the store had a state of it
     */
    default void recovered(boolean foundAny) {}

    /** The constructor is about to return. */
    default void constructorReturned() {}

    /** The factory that the runtime called to construct the object has returned. */
    default void factoryReturned() {}

    /** A checkpoint file was written, other than at shutdown. Called by the checkpoint writer. */
    default void checkpointed() {}

    /** The object has left {@link ObjectState#IN_DOUBT}. The caller holds its lock. */
    default void resumed() {}

    /** The object is about to be released, and still accepts calls. May block. */
    default void releasing() {}

    /** The object was {@link ObjectState#READY}, and has been released. */
    default void released() {}

    /** Returns whether the next call reloads the object although its context is closed. */
    default boolean reloads() {
        return false;
    }
}
