package dev.reknit.runtime.state;

import org.jspecify.annotations.Nullable;

/**
 * A visitor for {@link UndoLog#changedSince}, from which a commit learns which objects, keys and array elements a call
 * may have changed.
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

    /**
     * Reports the change of one key whose hash code or order may change, such as an entity.
     *
     * @param key a {@link dev.reknit.runtime.state.ChangedKey}
     */
    default void changedMutableKey(Object collection, Object key) {
        changed(collection);
    }

    /** Reports that one element of an array may have changed. */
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
    default void copied(UndoGroup all) {
        all.forEach(this::copied);
    }

    /** Reports that a comparison has found a part changed by code without write barriers. */
    default void touched(Object part) {
        changed(part);
    }

    /**
     * Reports that code without write barriers has changed an unknown object: either one outside the state, or a part
     * that no checkpoint contains yet.
     */
    default void touchedUnknown() {}

    /** Like {@link #touchedUnknown()}, for a visitor that needs the object. */
    default void touchedUnknown(Object object) {
        touchedUnknown();
    }

    /** Reports that an array was copied, because it was written or passed to other code. */
    default void copiedArray(Object array, Object before) {
        changed(array);
    }
}
