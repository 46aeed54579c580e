package dev.reknit.runtime.state.collections;

import dev.reknit.runtime.state.TrackedCollection;
import dev.reknit.runtime.state.UndoLog;
import java.io.Serializable;
import java.util.AbstractMap;
import java.util.Comparator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A submap or descending view of a {@link TrackedTreeMap}. It wraps the JDK's view, and logs through the map's
 * {@link OrderedContents}. Inherited methods call the ones here. A key outside the view's range may be logged as absent
 * before the JDK rejects it, which is harmless. {@code OrderedContents} also copies returned objects that cannot log
 * their own changes, and reports writes outside of scopes to the change tracker.
 */
final class SortedMapView<K, V> extends AbstractMap<K, V>
        implements NavigableMap<K, V>, TrackedCollection, Serializable {
    private static final long serialVersionUID = 1L;

    private final transient OrderedContents<K> contents;
    private final transient NavigableMap<K, V> view;

    SortedMapView(OrderedContents<K> contents, NavigableMap<K, V> view) {
        this.contents = contents;
        this.view = view;
    }

    // ---- changes

    @Override
    public @Nullable V put(K key, V value) {
        contents.noteValue(key, value);
        UndoLog log = UndoLog.current(contents.collection());
        saveBeforePut(key, log);
        V old = view.put(key, value);
        contents.reportStored(key, value, log);
        return contents.trackReturned(old);
    }

    @Override
    public @Nullable V putIfAbsent(K key, V value) {
        contents.noteValue(key, value);
        UndoLog log = UndoLog.current(contents.collection());
        saveBeforePut(key, log);
        V present = view.putIfAbsent(key, value);
        contents.reportWrite(key, log);
        return contents.trackReturned(present);
    }

    @SuppressWarnings("unchecked")
    @Override
    public @Nullable V remove(Object key) {
        UndoLog log = UndoLog.current(contents.collection());
        saveBeforeChange((K) key, log);
        V removed = view.remove(key);
        contents.reportWrite(key, log);
        return contents.trackReturned(removed);
    }

    @Override
    public @Nullable V computeIfAbsent(K key, Function<? super K, ? extends V> function) {
        UndoLog log = UndoLog.current(contents.collection());
        saveBeforePut(key, log);
        return contents.reportComputed(/* isChanged= */ true, key, view.computeIfAbsent(key, function), log);
    }

    @Override
    public @Nullable V computeIfPresent(K key, BiFunction<? super K, ? super V, ? extends @Nullable V> function) {
        UndoLog log = UndoLog.current(contents.collection());
        saveBeforeChange(key, log);
        trackOldValue(key);
        return contents.reportComputed(/* isChanged= */ true, key, view.computeIfPresent(key, function), log);
    }

    @Override
    public @Nullable V compute(K key, BiFunction<? super K, ? super @Nullable V, ? extends @Nullable V> function) {
        UndoLog log = UndoLog.current(contents.collection());
        saveBeforePut(key, log);
        trackOldValue(key);
        return contents.reportComputed(/* isChanged= */ true, key, view.compute(key, function), log);
    }

    @Override
    public @Nullable V merge(K key, V value, BiFunction<? super V, ? super V, ? extends @Nullable V> function) {
        contents.noteValue(key, value);
        UndoLog log = UndoLog.current(contents.collection());
        saveBeforePut(key, log);
        trackOldValue(key);
        return contents.reportComputed(/* isChanged= */ true, key, view.merge(key, value, function), log);
    }

    private void saveBeforePut(K key, @Nullable UndoLog log) {
        contents.noteKey(key, log);
        saveBeforeChange(key, log);
    }

    /**
     * Logs a key before its mapping is changed. Queries the view first, since the view may reject a key that is not
     * comparable with the others.
     */
    private void saveBeforeChange(K key, @Nullable UndoLog log) {
        if (log != null) {
            contents.saveBeforeChange(key, /* present= */ contents.size() > 0 && view.containsKey(key), log);
        }
    }

    /** Copies the old value if necessary, since the remapping function will receive it. */
    private void trackOldValue(K key) {
        if (contents.mayHoldUntracked()) {
            contents.trackReturned(view.get(key));
        }
    }

    @Override
    public Map.@Nullable Entry<K, V> pollFirstEntry() {
        contents.beforeRead();
        return polled(view.firstEntry(), /* first= */ true);
    }

    @Override
    public Map.@Nullable Entry<K, V> pollLastEntry() {
        contents.beforeRead();
        return polled(view.lastEntry(), /* first= */ false);
    }

    /** Logs and removes {@code next}, which the caller has found at the first or last position. */
    private Map.@Nullable Entry<K, V> polled(Map.@Nullable Entry<K, V> next, boolean first) {
        if (next == null) {
            return null;
        }
        UndoLog log = UndoLog.current(contents.collection());
        contents.saveBeforeChangeOfStored(next.getKey(), next.getValue(), log);
        Map.Entry<K, V> polled = first ? view.pollFirstEntry() : view.pollLastEntry();
        contents.reportWrite(next.getKey(), log);
        return contents.trackReturnedEntry(polled);
    }

    // ---- reading

    @Override
    public int size() {
        contents.beforeRead();
        return view.size();
    }

    @Override
    public boolean isEmpty() {
        contents.beforeRead();
        return view.isEmpty();
    }

    @Override
    public boolean containsKey(Object key) {
        contents.beforeRead();
        return view.containsKey(key);
    }

    @Override
    public @Nullable V get(Object key) {
        contents.beforeRead();
        return contents.trackReturned(view.get(key));
    }

    @Override
    public @Nullable Comparator<? super K> comparator() {
        return view.comparator();
    }

    @Override
    public K firstKey() {
        contents.beforeRead();
        return contents.trackReturned(view.firstKey());
    }

    @Override
    public K lastKey() {
        contents.beforeRead();
        return contents.trackReturned(view.lastKey());
    }

    @Override
    public @Nullable K lowerKey(K key) {
        contents.beforeRead();
        return contents.trackReturned(view.lowerKey(key));
    }

    @Override
    public @Nullable K floorKey(K key) {
        contents.beforeRead();
        return contents.trackReturned(view.floorKey(key));
    }

    @Override
    public @Nullable K ceilingKey(K key) {
        contents.beforeRead();
        return contents.trackReturned(view.ceilingKey(key));
    }

    @Override
    public @Nullable K higherKey(K key) {
        contents.beforeRead();
        return contents.trackReturned(view.higherKey(key));
    }

    @Override
    public Map.@Nullable Entry<K, V> firstEntry() {
        contents.beforeRead();
        return contents.trackReturnedEntry(view.firstEntry());
    }

    @Override
    public Map.@Nullable Entry<K, V> lastEntry() {
        contents.beforeRead();
        return contents.trackReturnedEntry(view.lastEntry());
    }

    @Override
    public Map.@Nullable Entry<K, V> lowerEntry(K key) {
        contents.beforeRead();
        return contents.trackReturnedEntry(view.lowerEntry(key));
    }

    @Override
    public Map.@Nullable Entry<K, V> floorEntry(K key) {
        contents.beforeRead();
        return contents.trackReturnedEntry(view.floorEntry(key));
    }

    @Override
    public Map.@Nullable Entry<K, V> ceilingEntry(K key) {
        contents.beforeRead();
        return contents.trackReturnedEntry(view.ceilingEntry(key));
    }

    @Override
    public Map.@Nullable Entry<K, V> higherEntry(K key) {
        contents.beforeRead();
        return contents.trackReturnedEntry(view.higherEntry(key));
    }

    // ---- views

    @Override
    public Set<K> keySet() {
        return navigableKeySet();
    }

    @Override
    public NavigableSet<K> navigableKeySet() {
        return SortedKeys.ofMap(contents, view.navigableKeySet());
    }

    @Override
    public NavigableSet<K> descendingKeySet() {
        return descendingMap().navigableKeySet();
    }

    @Override
    public Set<Map.Entry<K, V>> entrySet() {
        return new SortedEntries<>(contents, view.entrySet());
    }

    @Override
    public NavigableMap<K, V> descendingMap() {
        return new SortedMapView<>(contents, view.descendingMap());
    }

    @Override
    public NavigableMap<K, V> subMap(K from, boolean fromInclusive, K to, boolean toInclusive) {
        return new SortedMapView<>(contents, view.subMap(from, fromInclusive, to, toInclusive));
    }

    @Override
    public NavigableMap<K, V> headMap(K to, boolean inclusive) {
        return new SortedMapView<>(contents, view.headMap(to, inclusive));
    }

    @Override
    public NavigableMap<K, V> tailMap(K from, boolean inclusive) {
        return new SortedMapView<>(contents, view.tailMap(from, inclusive));
    }

    @Override
    public SortedMap<K, V> subMap(K from, K to) {
        return subMap(from, true, to, false);
    }

    @Override
    public SortedMap<K, V> headMap(K to) {
        return headMap(to, false);
    }

    @Override
    public SortedMap<K, V> tailMap(K from) {
        return tailMap(from, true);
    }

    /** Serializes the JDK's view instead, which deserializes as a view of an untracked map. */
    private Object writeReplace() {
        return view;
    }
}
