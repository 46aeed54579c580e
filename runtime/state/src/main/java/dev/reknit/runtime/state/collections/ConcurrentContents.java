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
    Marked owner() {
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

    @Override
    boolean hasSteadyOrder() {
        return map.size() <= 1;
    }

    /** Logs nothing: the views and their entries call the map's own methods, which log. */
    @Override
    void removing(@Nullable Object key, UndoLog log) {}

    @Override
    void setting(Map.Entry<K, V> entry, UndoLog log) {}

    @Override
    void remove(@Nullable Object key, Iterator<?> iterator) {
        if (UndoLog.current() == null) {
            super.remove(key, iterator);
        } else {
            map.remove(Objects.requireNonNull(key));
        }
    }

    /** Treats every key as stable, since the map is never copied as a whole. */
    @Override
    boolean hasStableHash(Object key) {
        return true;
    }
}
