package dev.reknit.runtime.state.collections;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Wraps a JDK map entry, and logs its old value before a new one is set. The map's {@link MapContents} does that, and
 * also copies a returned key or value that cannot log its own changes.
 */
final class TrackedEntry<K extends @Nullable Object, V extends @Nullable Object> implements Map.Entry<K, V> {
    private final MapContents<K, V> map;
    private final Map.Entry<K, V> entry;

    TrackedEntry(MapContents<K, V> map, Map.Entry<K, V> entry) {
        this.map = map;
        this.entry = entry;
    }

    @Override
    public K getKey() {
        return map.trackReturned(entry.getKey());
    }

    @Override
    public V getValue() {
        map.beforeRead();
        return map.trackReturned(entry.getValue());
    }

    @Override
    public V setValue(V value) {
        return map.set(entry, value);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        map.beforeRead();
        return other == this || entry.equals(other);
    }

    @Override
    public int hashCode() {
        map.beforeRead();
        return entry.hashCode();
    }

    @Override
    public String toString() {
        map.beforeRead();
        return entry.toString();
    }
}
