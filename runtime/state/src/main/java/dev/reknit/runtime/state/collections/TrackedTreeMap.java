package dev.reknit.runtime.state.collections;

import dev.reknit.runtime.state.CopyRules;
import dev.reknit.runtime.state.Marked;
import dev.reknit.runtime.state.NewObjects;
import dev.reknit.runtime.state.ScopeSlot;
import dev.reknit.runtime.state.TrackedCollection;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.state.wrappers.WrappedObjects;
import java.util.Collection;
import java.util.Comparator;
import java.util.Iterator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A {@link TreeMap} that logs its changes, including those made through its views, iterators and entries. The
 * superclass holds the tree. Before a key is changed, its entry or its absence is logged. The entry is found with
 * {@code floorEntry}, which returns the stored key object, so a change within a scope costs a second search.
 *
 * <p>All views wrap views of the superclass. Views that derive further views are based on {@link #raw()}, since the
 * superclass's views of the whole map call the methods that are overridden here.
 *
 * @param <K> keys
 * @param <V> values
 * @hidden Linkage for woven code; not part of the API.
 */
public final class TrackedTreeMap<K, V> extends TreeMap<K, V> implements TrackedCollection, Marked {
    private static final long serialVersionUID = 1L;

    private transient volatile long mark;
    private final transient long creation = NewObjects.now();

    /** See {@link ViewAccess#setLabel}. */
    transient @Nullable Object label;

    {
        long initialMark = UndoLog.initialMark(); // The initial mark; 0 unless created in a call on a durable object.
        if (initialMark != 0) {
            mark = initialMark;
        }
    }

    /**
     * Logs changes within a scope, reports others to the change tracker, and copies untracked objects that are
     * returned.
     */
    final transient OrderedContents<K> contents = TreeMapUndo.contents(this);

    /** Creates an empty map in natural order. */
    public TrackedTreeMap() {}

    /** Creates an empty map; the order is the natural one if {@code comparator} is null. */
    public TrackedTreeMap(@Nullable Comparator<? super K> comparator) {
        super(comparator);
        checkComparator();
    }

    /** Creates a map with the same entries in natural order. */
    @SuppressWarnings("this-escape")
    public TrackedTreeMap(Map<? extends K, ? extends V> map) {
        putAll(map);
    }

    /** Creates a map with the same entries in the same order. */
    public TrackedTreeMap(SortedMap<K, ? extends V> map) {
        super(map);
        checkComparator();
        for (Map.Entry<K, V> each : super.entrySet()) {
            contents.saveBeforePut(each.getKey(), /* log= */ null);
            contents.noteValue(each.getKey(), each.getValue());
        }
    }

    /** Notes a comparator that is mutable. */
    private void checkComparator() {
        if (!CopyRules.isStable(comparator())) {
            contents.noteUnstableOrder();
        }
    }

    // ---- support for rollback

    /** Returns the entry for a key, which holds the key object stored in the tree; null if there is none. */
    Map.@Nullable Entry<K, V> stored(K key) {
        return isEmpty() || !super.containsKey(key) ? null : super.floorEntry(key);
    }

    @Nullable
    V storedValue(K key) {
        return isEmpty() ? null : super.get(key);
    }

    /** Returns the superclass's view of the whole map, which does not call the methods that are overridden here. */
    NavigableMap<K, V> raw() {
        return super.descendingMap().descendingMap();
    }

    /** Restores all entries of a map that was cleared. */
    void refill(TreeMap<K, V> entries) {
        super.putAll(entries);
    }

    // ---- changes

    @Override
    public @Nullable V put(K key, V value) {
        contents.noteValue(key, value);
        UndoLog log = UndoLog.current(this);
        contents.saveBeforePut(key, log);
        V old = super.put(key, value);
        contents.reportStored(key, value, log);
        return contents.trackReturned(old);
    }

    @Override
    public @Nullable V putIfAbsent(K key, V value) {
        contents.noteValue(key, value);
        UndoLog log = UndoLog.current(this);
        contents.saveBeforePut(key, log);
        V present = super.putIfAbsent(key, value);
        contents.report(present == null, key, log);
        return contents.trackReturned(present);
    }

    @Override
    public void putAll(Map<? extends K, ? extends V> map) {
        for (Map.Entry<? extends K, ? extends V> each : map.entrySet()) {
            put(each.getKey(), each.getValue());
        }
    }

    @SuppressWarnings("unchecked")
    @Override
    public @Nullable V remove(Object key) {
        UndoLog log = UndoLog.current(this);
        contents.saveBeforeChange((K) key, log);
        int before = super.size();
        V removed = super.remove(key);
        contents.report(super.size() != before, key, log);
        return contents.trackReturned(removed);
    }

    @Override
    public boolean replace(K key, V oldValue, V newValue) {
        contents.noteValue(key, newValue);
        UndoLog log = UndoLog.current(this);
        contents.saveBeforeChange(key, log);
        boolean replaced = super.replace(key, oldValue, newValue);
        contents.report(replaced, key, log);
        return replaced;
    }

    @Override
    public @Nullable V replace(K key, V value) {
        contents.noteValue(key, value);
        UndoLog log = UndoLog.current(this);
        contents.saveBeforeChange(key, log);
        V old = super.replace(key, value);
        contents.report(old != null || super.containsKey(key), key, log);
        return contents.trackReturned(old);
    }

    @Override
    public @Nullable V computeIfAbsent(K key, Function<? super K, ? extends V> function) {
        Objects.requireNonNull(function);
        UndoLog log = UndoLog.current(this);
        V present = isEmpty() ? null : super.get(key);
        // In a scope, log a present key too, as earlier releases did: the hashes of the undo log must match theirs.
        if (log != null || present == null) {
            contents.saveBeforePut(key, log);
        }
        if (present != null) {
            contents.noteOutcome(key, log);
            return contents.trackReturned(present);
        }
        V value = super.computeIfAbsent(key, function);
        return contents.reportComputed(/* isChanged= */ true, key, value, log);
    }

    @Override
    public @Nullable V computeIfPresent(K key, BiFunction<? super K, ? super V, ? extends @Nullable V> function) {
        Objects.requireNonNull(function);
        UndoLog log = UndoLog.current(this);
        contents.saveBeforeChange(key, log);
        int before = super.size();
        V value = super.computeIfPresent(key, trackingOldValue(function));
        return contents.reportComputed(super.size() != before, key, value, log);
    }

    @Override
    public @Nullable V compute(K key, BiFunction<? super K, ? super @Nullable V, ? extends @Nullable V> function) {
        Objects.requireNonNull(function);
        UndoLog log = UndoLog.current(this);
        contents.saveBeforePut(key, log);
        V value = super.compute(key, trackingOldValue(function));
        return contents.reportComputed(/* isChanged= */ true, key, value, log);
    }

    @Override
    public @Nullable V merge(K key, V value, BiFunction<? super V, ? super V, ? extends @Nullable V> function) {
        Objects.requireNonNull(function);
        Objects.requireNonNull(value);
        contents.noteValue(key, value);
        UndoLog log = UndoLog.current(this);
        contents.saveBeforePut(key, log);
        V merged = super.merge(
                key,
                value,
                contents.mayHoldUntracked()
                        ? (old, given) -> function.apply(contents.trackReturned(old), given)
                        : function);
        return contents.reportComputed(/* isChanged= */ true, key, merged, log);
    }

    /** Wraps a remapping function, so that the old value is tracked before the function receives it. */
    private BiFunction<? super K, ? super @Nullable V, ? extends @Nullable V> trackingOldValue(
            BiFunction<? super K, ? super @Nullable V, ? extends @Nullable V> function) {
        return contents.mayHoldUntracked() ? (key, old) -> function.apply(key, contents.trackReturned(old)) : function;
    }

    @Override
    public void replaceAll(BiFunction<? super K, ? super V, ? extends V> function) {
        ScopeSlot.beforeRead(this);
        Objects.requireNonNull(function);
        // The superclass's replaceAll is not used. If the function removes the key, that method sets the value of the
        // entry that has taken the key's place in the tree, and only then detects the modification.
        Iterator<K> witness = super.navigableKeySet().iterator();
        for (Map.Entry<K, V> each : entrySet()) {
            each.setValue(function.apply(each.getKey(), each.getValue()));
        }
        if (witness.hasNext()) {
            witness.next(); // Throws if the last call of the function has changed the map.
        }
    }

    @Override
    public void clear() {
        UndoLog log = UndoLog.current(this);
        if (log != null && !isEmpty() && contents.logsByKeyElseCopy(log)) {
            TreeMapUndo.saveAll(this, new TreeMap<>(raw()), log);
        }
        super.clear();
        contents.reportBulkWrite(log);
    }

    @Override
    public Map.@Nullable Entry<K, V> pollFirstEntry() {
        ScopeSlot.beforeRead(this);
        return polled(super.firstEntry(), /* first= */ true);
    }

    @Override
    public Map.@Nullable Entry<K, V> pollLastEntry() {
        ScopeSlot.beforeRead(this);
        return polled(super.lastEntry(), /* first= */ false);
    }

    /** Logs and removes {@code next}, which the caller has found at the first or last position. */
    private Map.@Nullable Entry<K, V> polled(Map.@Nullable Entry<K, V> next, boolean first) {
        if (next == null) {
            return null;
        }
        UndoLog log = UndoLog.current(this);
        contents.saveBeforeChangeOfStored(next.getKey(), next.getValue(), log);
        Map.Entry<K, V> polled = first ? super.pollFirstEntry() : super.pollLastEntry();
        contents.reportWrite(next.getKey(), log);
        return contents.trackReturnedEntry(polled);
    }

    // ---- reading

    @Override
    public int size() {
        ScopeSlot.beforeRead(this);
        return super.size();
    }

    @Override
    public boolean containsKey(@Nullable Object key) {
        ScopeSlot.beforeRead(this);
        return super.containsKey(key);
    }

    @Override
    public boolean containsValue(@Nullable Object value) {
        ScopeSlot.beforeRead(this);
        return super.containsValue(value);
    }

    @Override
    public @Nullable V get(Object key) {
        ScopeSlot.beforeRead(this);
        return contents.trackReturned(super.get(key));
    }

    @Override
    public void forEach(BiConsumer<? super K, ? super V> action) {
        ScopeSlot.beforeRead(this);
        Objects.requireNonNull(action);
        super.forEach(
                contents.mayHoldUntracked()
                        ? (key, value) -> action.accept(contents.trackReturned(key), contents.trackReturned(value))
                        : action);
    }

    @Override
    public K firstKey() {
        ScopeSlot.beforeRead(this);
        return contents.trackReturned(super.firstKey());
    }

    @Override
    public K lastKey() {
        ScopeSlot.beforeRead(this);
        return contents.trackReturned(super.lastKey());
    }

    @Override
    public @Nullable K lowerKey(K key) {
        ScopeSlot.beforeRead(this);
        return contents.trackReturned(super.lowerKey(key));
    }

    @Override
    public @Nullable K floorKey(K key) {
        ScopeSlot.beforeRead(this);
        return contents.trackReturned(super.floorKey(key));
    }

    @Override
    public @Nullable K ceilingKey(K key) {
        ScopeSlot.beforeRead(this);
        return contents.trackReturned(super.ceilingKey(key));
    }

    @Override
    public @Nullable K higherKey(K key) {
        ScopeSlot.beforeRead(this);
        return contents.trackReturned(super.higherKey(key));
    }

    @Override
    public Map.@Nullable Entry<K, V> firstEntry() {
        ScopeSlot.beforeRead(this);
        return contents.trackReturnedEntry(super.firstEntry());
    }

    @Override
    public Map.@Nullable Entry<K, V> lastEntry() {
        ScopeSlot.beforeRead(this);
        return contents.trackReturnedEntry(super.lastEntry());
    }

    @Override
    public Map.@Nullable Entry<K, V> lowerEntry(K key) {
        ScopeSlot.beforeRead(this);
        return contents.trackReturnedEntry(super.lowerEntry(key));
    }

    @Override
    public Map.@Nullable Entry<K, V> floorEntry(K key) {
        ScopeSlot.beforeRead(this);
        return contents.trackReturnedEntry(super.floorEntry(key));
    }

    @Override
    public Map.@Nullable Entry<K, V> ceilingEntry(K key) {
        ScopeSlot.beforeRead(this);
        return contents.trackReturnedEntry(super.ceilingEntry(key));
    }

    @Override
    public Map.@Nullable Entry<K, V> higherEntry(K key) {
        ScopeSlot.beforeRead(this);
        return contents.trackReturnedEntry(super.higherEntry(key));
    }

    // ---- views

    @Override
    public Set<K> keySet() {
        return navigableKeySet();
    }

    @Override
    public NavigableSet<K> navigableKeySet() {
        return SortedKeys.ofMap(contents, super.navigableKeySet(), raw().navigableKeySet());
    }

    @Override
    public NavigableSet<K> descendingKeySet() {
        return SortedKeys.ofMap(contents, super.descendingMap().navigableKeySet());
    }

    @Override
    public Collection<V> values() {
        return new SortedValues<>(contents, entrySet(), super.values());
    }

    @Override
    public Set<Map.Entry<K, V>> entrySet() {
        return new SortedEntries<>(contents, super.entrySet());
    }

    @Override
    public NavigableMap<K, V> descendingMap() {
        return new SortedMapView<>(contents, super.descendingMap());
    }

    @Override
    public NavigableMap<K, V> subMap(K from, boolean fromInclusive, K to, boolean toInclusive) {
        return new SortedMapView<>(contents, super.subMap(from, fromInclusive, to, toInclusive));
    }

    @Override
    public NavigableMap<K, V> headMap(K to, boolean inclusive) {
        return new SortedMapView<>(contents, super.headMap(to, inclusive));
    }

    @Override
    public NavigableMap<K, V> tailMap(K from, boolean inclusive) {
        return new SortedMapView<>(contents, super.tailMap(from, inclusive));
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

    // ---- the mark

    @Override
    public long reknit$birth() {
        return creation;
    }

    @Override
    public long reknit$mark() {
        return mark;
    }

    @Override
    public void reknit$mark(long now) {
        mark = now;
    }

    // ---- copies

    /** Returns a shallow copy of this map, which is also tracked. */
    @Override
    public Object clone() {
        return new TrackedTreeMap<>((SortedMap<K, V>) this);
    }

    /** Serializes a plain {@link TreeMap} instead. */
    private Object writeReplace() {
        if (WrappedObjects.isAsked()) { // Not a real serialization: the runtime is looking behind a JDK wrapper.
            return this;
        }
        return new TreeMap<>(raw());
    }
}
