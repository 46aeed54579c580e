package dev.reknit.runtime.durable.lifecycle;

import java.util.function.Function;

/**
 * A durable object in the cache of {@code Checkpoints.get}. Through this interface the cache weighs, saves and evicts
 * the object, whatever its kind of store. Thread-safe.
 */
public interface CachedObject {
    Object object();

    /** Returns whether the object was released or removed, or its store was closed. */
    boolean isClosed();

    /** Returns the size of the encoded state, as far as it is known. */
    long stateBytes();

    /** Notes that the object was requested again, with a factory. */
    default void requested(Object key, Function<Object, ?> factory) {}

    /** Returns whether the object counts as existing although the store may not have it yet. */
    default boolean isBeingSaved() {
        return false;
    }

    /** Returns whether the transaction of this thread has removed the object. */
    default boolean isRemovedByThisThread() {
        return false;
    }

    /**
     * Sets the listener for each change, and for each untracked part that is handed out. The listener must not block.
     */
    default void onUse(Runnable listener) {}

    /** Returns whether the runtime keeps the object reachable, until it has searched it for changes and saved them. */
    default boolean isPinned() {
        return false;
    }

    /** Returns whether the object has changes that {@link #stateBytes} does not include. */
    default boolean hasUnsavedChanges() {
        return false;
    }

    /**
     * Saves the changes now, unless a call is running on the object. May wait, and does not throw.
     *
     * @param unpins whether to stop checking for writes to the untracked parts that callers have obtained
     */
    default void save(boolean unpins) {}

    /** Notes that {@code Checkpoints.get} is returning the object, from the cache or after loading it. */
    default void obtained() {}

    /** Returns whether another process can remove the object without closing it here. */
    default boolean isRemovableElsewhere() {
        return false;
    }

    /** Notes that the cache is dropping its reference to the object. */
    default void evicted() {}
}
