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

    /** Logs each key within a scope; otherwise null. */
    private final @Nullable Consumer<K> beforeInsert;

    /** Receives each key of a published map after its insertion; otherwise null. */
    private final @Nullable Consumer<K> afterInsert;

    /** Creates the source for a map that needs no logging or report for each key, such as a new one. */
    PutAllSource(MapContents<K, V> map, Map<? extends K, ? extends V> from) {
        this(map, from, null, null);
    }

    /** Creates the source for a map that may be published. */
    static <K extends @Nullable Object, V extends @Nullable Object> PutAllSource<K, V> logged(
            MapLog<K, V> map, Map<? extends K, ? extends V> from, @Nullable UndoLog log) {
        return log == null
                ? new PutAllSource<>(map, from, null, key -> map.reportWrite(key, /* log= */ null))
                : new PutAllSource<>(map, from, key -> map.saveValue(key, log), key -> map.noteOutcome(key, log));
    }

    private PutAllSource(
            MapContents<K, V> map,
            Map<? extends K, ? extends V> from,
            @Nullable Consumer<K> beforeInsert,
            @Nullable Consumer<K> afterInsert) {
        this.map = map;
        this.from = from;
        this.beforeInsert = beforeInsert;
        this.afterInsert = afterInsert;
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
                return intercept(from.entrySet().iterator());
            }
        };
    }

    private Iterator<Map.Entry<K, V>> intercept(Iterator<? extends Map.Entry<? extends K, ? extends V>> entries) {
        return new Iterator<>() {
            private Map.@Nullable Entry<K, V> last;

            /** By the time of this call, the map has inserted the previous entry. */
            @Override
            public boolean hasNext() {
                Map.Entry<K, V> inserted = last;
                if (inserted != null && afterInsert != null) {
                    last = null;
                    afterInsert.accept(inserted.getKey());
                }
                return entries.hasNext();
            }

            @Override
            public Map.Entry<K, V> next() {
                Map.Entry<? extends K, ? extends V> next = entries.next();
                K key = next.getKey();
                V value = next.getValue();
                map.noteEntry(key, value);
                if (beforeInsert != null) {
                    beforeInsert.accept(key);
                }
                Map.Entry<K, V> arriving = new SimpleImmutableEntry<>(key, value);
                last = arriving;
                return arriving;
            }
        };
    }
}
