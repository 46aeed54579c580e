package dev.reknit.runtime.durable.context;

import dev.reknit.runtime.encoding.read.GraphDecoding;

/**
 * An optional feature that follows the life cycle of one durable object, such as its outboxes or its replicas. It is
 * {@linkplain ObjectContext#extend added} before the object is recovered. Every method does nothing by default.
 */
public interface ObjectExtension {
    /** Called when the object has received its saved state, before pending calls are replayed. */
    default void decoded(GraphDecoding state) {}

    /**
     * Called before the object is filled with the state at a position of the journal.
     *
     * @param base the position of the newest checkpoint file or whole-state record that the state builds on
     */
    default void recovering(GraphDecoding state, long base, long position) {}

    /**
     * Called when the object has been recovered, and accepts calls. The caller holds its lock.
     *
     * @param foundAny whether the store had a state of the object
     */
    default void recovered(boolean foundAny) {}

    /** Called when the object's constructor is about to return. */
    default void constructorReturned() {}

    /** Called when the factory that the runtime used to construct the object has returned. */
    default void factoryReturned() {}

    /** Called by the checkpoint writer after a checkpoint file was written, except at shutdown. */
    default void checkpointed() {}

    /** Called when the object has left {@link ObjectState#IN_DOUBT}. The caller holds its lock. */
    default void resumed() {}

    /** Called when the object is about to be released, and still accepts calls. May block. */
    default void releasing() {}

    /** Called when the store begins to close. May wait for running work until a value of {@link System#nanoTime}. */
    default void closing(long deadlineNanos) {}

    /** Called when an object that was {@link ObjectState#READY} has been released. */
    default void released() {}

    /** Returns whether the next call reloads the object although its context is closed. */
    default boolean reloads() {
        return false;
    }
}
