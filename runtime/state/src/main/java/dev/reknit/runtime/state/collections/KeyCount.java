package dev.reknit.runtime.state.collections;

import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Detects keys that are added to or removed from a concurrent map through the JDK's key set, which bypasses the map's
 * methods. The map's size then differs from the size expected from all other changes. A concurrent or bulk change
 * through the map itself may cause a false positive. Thread-safe.
 *
 * <p>The map sets its {@code expectedSize} when it is durable and its key set is first requested outside of scopes.
 * From then on, its own methods adjust that count for each key that they add or remove. The search for unsaved changes
 * calls {@link #takeChanged}, which compares the count with the real size, and makes them equal again.
 *
 * @hidden Internal; not part of the API.
 */
public final class KeyCount {
    private KeyCount() {}

    /** Returns whether a count is kept: the object is a concurrent map whose key set was requested outside calls. */
    public static boolean isKept(Object object) {
        return object instanceof TrackedConcurrentHashMap<?, ?> map && map.expectedSize != null;
    }

    /**
     * Returns whether a map whose key set was handed out has been changed through that key set since the last call of
     * this method.
     */
    public static boolean takeChanged(Object object) {
        TrackedConcurrentHashMap<?, ?> map = (TrackedConcurrentHashMap<?, ?>) object;
        AtomicLong expected = Objects.requireNonNull(map.expectedSize);
        long unseen = map.mappingCount() - expected.get();
        expected.addAndGet(unseen);
        return unseen != 0;
    }
}
