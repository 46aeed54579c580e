package dev.reknit.runtime.state.collections;

import dev.reknit.runtime.state.UndoLog;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Wraps the argument of {@code putAll}, and logs each entry just before the JDK class inserts it. The JDK class can
 * thus still size its table once, in advance.
 */
final class PutAllSource<K extends @Nullable Object, V extends @Nullable Object> extends AbstractMap<K, V> {
    private final MapContents<K, V> map;
    private final Map<? extends K, ? extends V> from;

    /**
     * Receives each key before its insertion, as {@code after} does after the insertion. Either is null if it is not
     * needed.
     */
    private final @Nullable Consumer<K> before;

    private final @Nullable Consumer<K> after;

    /** Creates the source for a map that is not yet published. */
    PutAllSource(MapContents<K, V> map, Map<? extends K, ? extends V> from) {
        this(map, from, null, null);
    }

    /** Creates the source for a map that may be published. */
    static <K extends @Nullable Object, V extends @Nullable Object> PutAllSource<K, V> logged(
            MapLog<K, V> map, Map<? extends K, ? extends V> from, @Nullable UndoLog log) {
        return log == null
                ? new PutAllSource<>(map, from, null, key -> map.reportWrite(key, null))
                : new PutAllSource<>(map, from, key -> map.saveValue(key, log), null);
    }

    private PutAllSource(
            MapContents<K, V> map,
            Map<? extends K, ? extends V> from,
            @Nullable Consumer<K> before,
            @Nullable Consumer<K> after) {
        this.map = map;
        this.from = from;
        this.before = before;
        this.after = after;
    }

    @Override
    public int size() {
        return from.size();
    }

    @Override
    public Set<Map.Entry<K, V>> entrySet() {
        return new AbstractSet<>() {
            @Override
            public int size() {
                return from.size();
            }

            @Override
            public Iterator<Map.Entry<K, V>> iterator() {
                return arriving(from.entrySet().iterator());
            }
        };
    }

    private Iterator<Map.Entry<K, V>> arriving(Iterator<? extends Map.Entry<? extends K, ? extends V>> entries) {
        return new Iterator<>() {
            private Map.@Nullable Entry<K, V> last;

            /** By the time of this call, the map has inserted the previous entry. */
            @Override
            public boolean hasNext() {
                Map.Entry<K, V> put = last;
                if (put != null && after != null) {
                    last = null;
                    after.accept(put.getKey());
                }
                return entries.hasNext();
            }

            @Override
            public Map.Entry<K, V> next() {
                Map.Entry<? extends K, ? extends V> next = entries.next();
                K key = next.getKey();
                V value = next.getValue();
                map.note(key, value);
                if (before != null) {
                    before.accept(key);
                }
                Map.Entry<K, V> arriving = new SimpleImmutableEntry<>(key, value);
                last = arriving;
                return arriving;
            }
        };
    }
}
