package dev.reknit.runtime.encoding.types;

import dev.reknit.runtime.state.CommitListener;
import org.jspecify.annotations.Nullable;

/**
 * Represents a durable object to the encoding. Other durable objects refer to it by class and key, and never contain a
 * copy of its state. It is found through the object's lock.
 *
 * @hidden Internal; not part of the API.
 */
public interface StateOwner extends CommitListener {
    /**
     * Returns whether this represents the given object. A copy created without a constructor shares the lock, but is
     * not durable.
     */
    boolean isOf(Object object);

    /** Returns the key that distinguishes the object within its class; null for a singleton. */
    @Nullable
    String key();

    /**
     * Returns the reason why recovery would be unable to create the object from its key; null if recovery can create
     * it.
     */
    @Nullable
    String whyNotMade();
}
