package dev.reknit.runtime.state.collections;

import java.util.Iterator;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Wraps a JDK iterator over a tracked map. It logs removals, and lets the undo log copy each returned object that
 * cannot log its own changes.
 *
 * @param <S> the element type of the JDK's iterator
 * @param <T> the element type of this iterator
 */
abstract class TrackedIterator<S extends @Nullable Object, T extends @Nullable Object> implements Iterator<T> {
    private final MapContents<?, ?> map;
    private final Iterator<S> real;

    /** The element that was returned last; null while there is none to remove. */
    private @Nullable S last;

    private boolean removable;

    private TrackedIterator(MapContents<?, ?> map, Iterator<S> real) {
        this.map = map;
        this.real = real;
        map.reportIfOrderUnsteady(); // A call that recovery replays might see another order.
    }

    /** Returns an iterator over the keys. */
    static <K extends @Nullable Object> Iterator<K> keys(MapContents<K, ?> map, Iterator<K> real) {
        return new TrackedIterator<>(map, real) {
            @Override
            K toTracked(K next) {
                return map.trackReturned(next);
            }

            @Override
            @Nullable
            Object keyOf(@Nullable K last) {
                return last;
            }
        };
    }

    /** Returns an iterator over the values, given one over the entries. */
    static <K extends @Nullable Object, V extends @Nullable Object> Iterator<V> values(
            MapContents<K, V> map, Iterator<Map.Entry<K, V>> real) {
        return new OverEntries<K, V, V>(map, real) {
            @Override
            V toTracked(Map.Entry<K, V> next) {
                return map.trackReturned(next.getValue());
            }
        };
    }

    /** Returns an iterator over the entries. */
    static <K extends @Nullable Object, V extends @Nullable Object> Iterator<Map.Entry<K, V>> entries(
            MapContents<K, V> map, Iterator<Map.Entry<K, V>> real) {
        return new OverEntries<K, V, Map.Entry<K, V>>(map, real) {
            @Override
            Map.Entry<K, V> toTracked(Map.Entry<K, V> next) {
                return new TrackedEntry<>(map, next);
            }
        };
    }

    abstract T toTracked(S next);

    abstract @Nullable Object keyOf(@Nullable S last);

    @Override
    public boolean hasNext() {
        map.beforeRead();
        return real.hasNext();
    }

    @Override
    public T next() {
        map.beforeRead();
        S next = real.next();
        last = next;
        removable = true;
        return toTracked(next);
    }

    @Override
    public void remove() {
        if (!removable) {
            throw new IllegalStateException();
        }
        map.remove(keyOf(last), real);
        removable = false;
        last = null;
    }

    private abstract static class OverEntries<
                    K extends @Nullable Object, V extends @Nullable Object, T extends @Nullable Object>
            extends TrackedIterator<Map.Entry<K, V>, T> {
        OverEntries(MapContents<K, V> map, Iterator<Map.Entry<K, V>> real) {
            super(map, real);
        }

        @Override
        @Nullable
        Object keyOf(Map.@Nullable Entry<K, V> last) {
            return last == null ? null : last.getKey();
        }
    }
}
