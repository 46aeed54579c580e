package dev.reknit.runtime.encoding;

import org.jspecify.annotations.Nullable;

/**
 * Finds objects that have a state of their own, for those that refer to them.
 *
 * @hidden Internal; not part of the API.
 */
public interface StateOwners {
    /** For state that refers to none. */
    StateOwners NONE = (type, key) -> {
        throw new StateReadException(
                "The saved state refers to a " + type.getName() + ", which is a separate durable object");
    };

    /**
     * The object with a key, made by its constructor if there is none.
     *
     * @param key null if it is the only one of its class
     * @throws StateReadException if it cannot be made
     */
    Object find(Class<?> type, @Nullable String key);

    /** A reference to an object is written, which recovery may have to make from its key. */
    default void referredTo(Object object) {}

    /**
     * Whether an object takes over what an earlier version saved of it with one that refers to it: if it has no state yet. It counts as changed then.
     */
    default boolean takesOver(Object object) {
        return false;
    }
}
