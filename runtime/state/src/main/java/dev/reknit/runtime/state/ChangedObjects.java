package dev.reknit.runtime.state;

import org.jspecify.annotations.Nullable;

/**
 * Receives the objects that were changed.
 *
 * @hidden Internal; not part of the API.
 */
public interface ChangedObjects {
    /**
     * Reports that anything in an object may have changed.
     *
     * @param object the object, or the {@link Undo} of an entry whose object is unknown
     */
    void changed(Object object);

    /** Reports that the mapping of one key, or the presence of one set element, may have changed. */
    void changed(Object collection, @Nullable Object key);

    /** One element of an array may have changed. */
    default void changedElement(Object array, int index) {
        changed(array);
    }

    /**
     * Reports that an object was copied because it cannot log its changes. Only a comparison shows whether it changed.
     */
    default void copied(Object object) {
        changed(object);
    }

    /** Like {@link #copied(Object)}, for all objects of one snapshot. */
    default void copied(Several all) {
        all.forEach(this::copied);
    }

    /** Code without barriers has changed a part, as a comparison shows. */
    default void touched(Object part) {
        changed(part);
    }

    /**
     * Code without barriers has changed an object that is outside the state, or is a part that no checkpoint contains
     * yet.
     */
    default void touchedUnknown() {}

    /** An array was copied, since it was written or given to other code. */
    default void copiedArray(Object array, Object before) {
        changed(array);
    }
}
