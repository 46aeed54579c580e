package dev.reknit.runtime.state.collections;

import dev.reknit.runtime.state.Marked;
import dev.reknit.runtime.state.UndoLog;
import java.util.Iterator;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The {@link MapContents} of a concurrent map, which copies keys and values for a rollback before they are returned.
 * The map itself is never copied as a whole, since other threads use it.
 */
final class ConcurrentContents<K, V> extends MapContents<K, V> {
    private final ConcurrentReads<K, V> map;

    ConcurrentContents(ConcurrentReads<K, V> map) {
        this.map = map;
    }

    @Override
    Marked collection() {
        return map;
    }

    @Override
    @Nullable
    Object[] keys() {
        return map.allKeys();
    }

    @Override
    @Nullable
    Object[] values() {
        return map.allValues();
    }

    /** Returns whether a replay iterates in the same order. The order of several keys is unpredictable here. */
    @Override
    boolean hasSteadyOrder() {
        return map.size() <= 1;
    }

    /** Logs nothing: the views and their entries call the map's own methods, which log. */
    @Override
    void saveBeforeRemoval(@Nullable Object key, UndoLog log) {}

    @Override
    void saveBeforeSetValue(Map.Entry<K, V> entry, UndoLog log) {}

    /** Removes an iterator's last key. Within a scope this goes through the map, as the JDK's iterator cannot log. */
    @Override
    void remove(@Nullable Object key, Iterator<?> iterator) {
        if (UndoLog.current(collection()) == null) {
            super.remove(key, iterator);
        } else {
            map.remove(Objects.requireNonNull(key));
        }
    }

    /** Treats every hash code as constant, since a mutable one would make a scope copy the whole map. */
    @Override
    boolean hasStableHash(Object key) {
        return true;
    }
}
