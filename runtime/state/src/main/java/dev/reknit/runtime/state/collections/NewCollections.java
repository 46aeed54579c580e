package dev.reknit.runtime.state.collections;

import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Factories for tracked collections. They replace the JDK's factory methods in woven code.
 *
 * @hidden Linkage for woven code; not part of the API.
 */
public final class NewCollections {
    private static final float LOAD = 0.75f;

    private NewCollections() {}

    /** Replaces {@code HashMap.newHashMap}. */
    public static <K, V> HashMap<K, V> newHashMap(int mappings) {
        return new TrackedHashMap<>(capacity(mappings, "mappings"));
    }

    /** Replaces {@code LinkedHashMap.newLinkedHashMap}. */
    public static <K, V> LinkedHashMap<K, V> newLinkedHashMap(int mappings) {
        return new TrackedLinkedHashMap<>(capacity(mappings, "mappings"));
    }

    /** Replaces {@code HashSet.newHashSet}. */
    public static <E> HashSet<E> newHashSet(int elements) {
        return new TrackedHashSet<>(capacity(elements, "elements"));
    }

    /** Replaces {@code LinkedHashSet.newLinkedHashSet}. */
    public static <E> LinkedHashSet<E> newLinkedHashSet(int elements) {
        return new TrackedLinkedHashSet<>(capacity(elements, "elements"));
    }

    /** Returns a tracked set in place of one that {@code ConcurrentHashMap.newKeySet} has just created. */
    public static <E> Set<E> trackedKeySet(Set<E> created) {
        Set<E> tracked = new TrackedKeySet<>();
        tracked.addAll(created);
        return tracked;
    }

    private static int capacity(int expected, String what) {
        if (expected < 0) {
            throw new IllegalArgumentException("Negative number of " + what + ": " + expected);
        }
        return (int) Math.ceil(expected / (double) LOAD);
    }
}
