package dev.reknit.runtime.encoding.types;

import dev.reknit.runtime.encoding.StateReadException;
import org.jspecify.annotations.Nullable;

/**
 * Resolves references to other durable objects.
 *
 * @hidden Internal; not part of the API.
 */
public interface StateOwners {
    /** The resolver for state that refers to no other durable object. */
    StateOwners NONE = (type, key) -> {
        throw new StateReadException(
                "The saved state refers to a " + type.getName() + ", which is a separate durable object");
    };

    /**
     * Returns the object with a key, and constructs it if necessary.
     *
     * @param key null for a singleton
     * @throws StateReadException if the object cannot be created
     */
    Object find(Class<?> type, @Nullable String key);

    /** Returns whether no other process reads or replicates the state. */
    default boolean isExclusive() {
        return false;
    }

    /** Called when a reference to an object is written, which recovery may have to create from its key. */
    default void referredTo(Object object) {}

    /**
     * Returns whether an object adopts the copy of its state that an earlier version embedded in a referring object. It
     * does so only if it has no stored state yet, and then counts as changed.
     */
    default boolean takesOver(Object object) {
        return false;
    }
}
