package dev.reknit.runtime.durable.lifecycle;

import java.util.function.Function;

/** An object that was obtained by key, as the cache sees it. Thread-safe. */
public interface CachedObject {
    Object object();

    /** Returns whether the object was released or removed, or its store was closed. */
    boolean isClosed();

    /** Returns the size of the encoded state, as far as it is known. */
    long stateBytes();

    /** The object was requested again, with a factory. */
    default void requested(Object key, Function<Object, ?> factory) {}

    /** The cache drops its reference to the object. */
    default void evicted() {}
}
