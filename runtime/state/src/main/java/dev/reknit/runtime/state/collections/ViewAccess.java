package dev.reknit.runtime.state.collections;

import dev.reknit.runtime.state.wrappers.WrappedObjects;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Gives other modules access to {@link WrappedObjects}, which finds the collection behind a JDK view such as an
 * unmodifiable list, and to the labels of sorted collections. The superclass is unused, and remains only for binary
 * compatibility.
 *
 * @hidden Internal; not part of the API.
 */
public final class ViewAccess extends ObjectOutputStream {
    private ViewAccess() throws IOException {}

    /** Returns the non-null field values of a serializable object: superclasses first, each ordered by name. */
    public static List<Object> by(Object view) {
        return WrappedObjects.of(view);
    }

    /** Returns the {@linkplain #setLabel label} of a collection; null if it has none. */
    public static @Nullable Object label(Object collection) {
        if (collection instanceof TrackedTreeSet<?> set) {
            return set.label;
        } else if (collection instanceof TrackedTreeMap<?, ?> map) {
            return map.label;
        }
        return collection instanceof TrackedPriorityQueue<?> queue ? queue.label : null;
    }

    /**
     * Attaches an immutable value to a tracked sorted collection, without the memory of a weak map. The value is not
     * state, and is not rolled back. The encoding notes in it the fields to which the collection was assigned.
     *
     * @return false for any other collection
     */
    public static boolean setLabel(Object collection, Object label) {
        if (collection instanceof TrackedTreeSet<?> set) {
            set.label = label;
        } else if (collection instanceof TrackedTreeMap<?, ?> map) {
            map.label = label;
        } else if (collection instanceof TrackedPriorityQueue<?> queue) {
            queue.label = label;
        } else {
            return false;
        }
        return true;
    }
}
