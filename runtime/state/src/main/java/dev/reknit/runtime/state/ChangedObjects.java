package dev.reknit.runtime.state;

import org.jspecify.annotations.Nullable;

/**
 * Is told which objects were changed.
 *
 * @hidden Internal; not part of the API.
 */
public interface ChangedObjects {
    /**
     * Anything of an object may have changed.
     *
     * @param object an {@link Undo} where it is not known which object
     */
    void changed(Object object);

    /** What a map has for a key, or whether a set has an element, may have changed. */
    void changed(Object collection, @Nullable Object key);

    /** One element of an array may have changed. */
    default void changedElement(Object array, int index) {
        changed(array);
    }

    /** An object was copied, since it may be changed without a word; whether it was, is to be found out by comparing. */
    default void copied(Object object) {
        changed(object);
    }

    /** The same for all that were copied at one time. */
    default void copied(Several all) {
        all.forEach(this::copied);
    }

    /** Code without barriers has changed a part, as a comparison shows. */
    default void touched(Object part) {
        changed(part);
    }

    /** Such code has changed an object that is either outside of the state, or a part that no checkpoint has yet. */
    default void touchedUnknown() {}

    /** An array was copied, since it was written or given to other code. */
    default void copiedArray(Object array, Object before) {
        changed(array);
    }
}
