package dev.reknit.runtime.state.collections;

import org.jspecify.annotations.Nullable;

/**
 * Attaches an immutable value to a tracked sorted collection, without the memory of a weak map. The value is not state,
 * and is not rolled back.
 *
 * <p>The only user is {@code WholeComparators} of the encoding. Its value lists the fields to which the collection was
 * assigned, and serves to save the collection's comparator by name.
 *
 * @hidden Internal; not part of the API.
 */
public final class SortedLabels {
    private SortedLabels() {}

    /** Returns the value of a collection; null if it has none. */
    public static @Nullable Object get(Object collection) {
        if (collection instanceof TrackedTreeSet<?> set) {
            return set.label;
        } else if (collection instanceof TrackedTreeMap<?, ?> map) {
            return map.label;
        }
        return collection instanceof TrackedPriorityQueue<?> queue ? queue.label : null;
    }

    /** Sets the value of a collection. Returns false if its class has no field for one. */
    public static boolean set(Object collection, Object label) {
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
