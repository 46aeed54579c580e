package dev.reknit.runtime.state.collections;

import dev.reknit.runtime.state.KeyPlace;
import dev.reknit.runtime.state.KeyedTable;
import dev.reknit.runtime.state.Marked;
import java.util.Comparator;
import java.util.Iterator;
import java.util.NavigableSet;
import org.jspecify.annotations.Nullable;

/** The mutable keys of a {@code TreeMap} or {@code TreeSet}. */
@SuppressWarnings({"unchecked", "NullAway"}) // The tree rejects keys of other types. Keys and values may be null.
final class TreeKeys<K> extends KeyedTable {
    private final OrderedContents<K> contents;
    private final NavigableSet<K> ascending;
    private final NavigableSet<K> descending;

    /** @param keys the JDK's view of all keys, which tracks nothing */
    private TreeKeys(OrderedContents<K> contents, NavigableSet<K> keys) {
        this.contents = contents;
        this.ascending = keys;
        this.descending = keys.descendingSet();
    }

    /** Hides this class from the verifier, which would otherwise load it in every application. */
    static <K> KeyedTable of(OrderedContents<K> contents, NavigableSet<K> keys) {
        return new TreeKeys<>(contents, keys);
    }

    @Override
    public Marked collection() {
        return contents.collection();
    }

    @Override
    public int size() {
        return contents.size();
    }

    @Override
    public boolean isSorted() {
        return true;
    }

    /** Iterators find the true neighbours of an entry. {@code lower} would compare them, and they may have changed. */
    @Override
    public @Nullable KeyPlace locate(@Nullable Object key) {
        Comparator<? super K> order = ascending.comparator();
        if ((order == null ? ((Comparable<Object>) key).compareTo(key) : order.compare((K) key, (K) key)) != 0) {
            return null; // An order that admits duplicates never finds a key.
        }
        Iterator<K> down = descending.tailSet((K) key, true).iterator();
        Iterator<K> up = ascending.tailSet((K) key, true).iterator();
        Object floor = next(down);
        Object ceiling = next(up);
        if (floor != ceiling || !ascending.contains(key)) {
            return new KeyPlace(false, key, null, 0, floor, ceiling, null);
        }
        Object value = collection() instanceof TrackedTreeMap<?, ?> map
                ? ((TrackedTreeMap<K, ?>) map).storedValue((K) key)
                : null;
        return new KeyPlace(true, floor, value, 0, next(down), next(up), null);
    }

    private static Object next(Iterator<?> keys) {
        return keys.hasNext() ? keys.next() : KeyPlace.NONE;
    }

    @Override
    public boolean restore(KeyPlace place) {
        if (collection() instanceof TrackedTreeMap<?, ?> map) {
            Object _ = place.isPresent()
                    ? ((TrackedTreeMap<Object, Object>) map).put(place.key(), place.value())
                    : map.remove(place.key());
            return true;
        }
        TrackedTreeSet<Object> set = (TrackedTreeSet<Object>) collection();
        return place.isPresent() ? set.add(place.key()) : set.remove(place.key());
    }
}
