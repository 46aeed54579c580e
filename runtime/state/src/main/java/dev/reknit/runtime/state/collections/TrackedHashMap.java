package dev.reknit.runtime.state.collections;

import dev.reknit.runtime.state.Marked;
import dev.reknit.runtime.state.NewObjects;
import dev.reknit.runtime.state.ScopeSlot;
import dev.reknit.runtime.state.TableLog;
import dev.reknit.runtime.state.TrackedCollection;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.state.wrappers.WrappedObjects;
import java.util.AbstractMap;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A {@link HashMap} that logs its changes. It is serialized as a {@code HashMap}.
 *
 * <p>Before each change it logs the key's current mapping. A removal also logs the stored key object, so that a
 * rollback restores that same object. After a rollback, the keys of one bin may iterate in a different order. See
 * {@link MapLog} for details.
 *
 * <p>The mutators follow the steps of {@link #put}. The field {@code entries} performs the steps for this map. A
 * variable {@code log} is the thread's undo log, which is null outside a scope.
 *
 * <ol>
 *   <li>The {@code note} methods classify the new key and value. If a key's hash code may change, {@link MapContents}
 *       says how the map is saved. An untracked value, such as a date, is copied whenever a scope first gets it from
 *       {@code trackReturned}. A value that a function computes is noted after the change, when it is known.
 *   <li>Within a scope, {@code saveValue} logs the old mapping, or {@code saveEntry} if the key may be removed.
 *       Both also copy an untracked old value, so a mutator returns that value without {@code trackReturned}. A
 *       conditional mutator skips this step if the key's presence or absence rules out a change.
 *   <li>The superclass makes the change.
 *   <li>The {@code report} methods notify the change tracker if no scope is open. A mutator that may add a key uses
 *       {@code reportAdded}, which also follows the length of the hash table. A store needs that length to reproduce
 *       the iteration order.
 * </ol>
 *
 * @param <K> the type of keys
 * @param <V> the type of values
 * @hidden Linkage for woven code; not part of the API.
 */
public final class TrackedHashMap<K extends @Nullable Object, V extends @Nullable Object> extends HashMap<K, V>
        implements TrackedCollection, Marked {
    private static final long serialVersionUID = 1L;

    private transient volatile long mark;
    private transient long creation = NewObjects.now();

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
    private transient Log entries;

    /** As {@link HashMap#HashMap()}. */
    public TrackedHashMap() {
        entries = new Log();
    }

    /** As {@link HashMap#HashMap(int)}. */
    public TrackedHashMap(int initialCapacity) {
        super(initialCapacity);
        entries = new Log(initialCapacity, TableLength.LOAD);
    }

    /** As {@link HashMap#HashMap(int, float)}. */
    public TrackedHashMap(int initialCapacity, float loadFactor) {
        super(initialCapacity, loadFactor);
        entries = new Log(initialCapacity, loadFactor);
    }

    /** As {@link HashMap#HashMap(Map)}. */
    public TrackedHashMap(Map<? extends K, ? extends V> from) {
        entries = new Log();
        entries.notePutAll(from.size());
        super.putAll(new PutAllSource<>(entries, from));
    }

    // ---- reading

    @Override
    public int size() {
        ScopeSlot.beforeRead(this);
        return super.size();
    }

    @Override
    public boolean isEmpty() {
        ScopeSlot.beforeRead(this);
        return super.isEmpty();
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
    public @Nullable V get(@Nullable Object key) {
        ScopeSlot.beforeRead(this);
        V value = super.get(key);
        return value == null ? null : entries.trackReturned(value);
    }

    @Override
    public V getOrDefault(@Nullable Object key, V otherwise) {
        ScopeSlot.beforeRead(this);
        return entries.trackReturned(super.getOrDefault(key, otherwise));
    }

    @Override
    public void forEach(BiConsumer<? super K, ? super V> action) {
        entries.trackReturnedEntries();
        super.forEach(action);
    }

    // ---- writing

    @Override
    public @Nullable V put(K key, V value) {
        entries.noteEntry(key, value);
        UndoLog log = UndoLog.current(this);
        if (log != null) {
            entries.saveValue(key, log);
        }
        int sizeBefore = super.size();
        V old = super.put(key, value);
        entries.reportAdded(key, sizeBefore, super.size(), log);
        return old;
    }

    @Override
    public void putAll(Map<? extends K, ? extends V> from) {
        UndoLog log = UndoLog.current(this);
        int sizeBefore = super.size();
        entries.notePutAll(from.size());
        super.putAll(PutAllSource.logged(entries, from, log)); // The source takes the steps for each key.
        if (super.size() > sizeBefore) {
            entries.noteInsertion(super.size()); // Follows the length of the table.
        }
        // A resize moves all entries, so a concurrent checkpoint may have missed any of them.
        if (entries.mayHaveGrown(sizeBefore, super.size())) {
            entries.reportBulkWrite(log);
        }
    }

    @Override
    public @Nullable V putIfAbsent(K key, V value) {
        entries.noteEntry(key, value);
        UndoLog log = UndoLog.current(this);
        if (log != null && super.get(key) == null) {
            entries.saveValue(key, log);
        }
        int sizeBefore = super.size();
        V present = super.putIfAbsent(key, value);
        if (present == null) {
            entries.reportAdded(key, sizeBefore, super.size(), log);
        }
        return entries.trackReturned(present);
    }

    @Override
    public @Nullable V remove(@Nullable Object key) {
        UndoLog log = UndoLog.current(this);
        if (log != null && super.containsKey(key)) {
            entries.saveEntry(key, log);
        }
        int sizeBefore = super.size();
        V removed = super.remove(key);
        if (removed != null || super.size() != sizeBefore) {
            entries.reportWrite(key, log);
        }
        return removed;
    }

    @Override
    public boolean remove(@Nullable Object key, @Nullable Object value) {
        UndoLog log = UndoLog.current(this);
        if (log != null && super.containsKey(key)) {
            entries.saveEntry(key, log);
        }
        boolean removed = super.remove(key, value);
        if (removed) {
            entries.reportWrite(key, log);
        } else {
            entries.noteOutcome(key, log);
        }
        return removed;
    }

    @Override
    public void clear() {
        UndoLog log = UndoLog.current(this);
        if (log != null) {
            entries.saveAll(log);
        }
        super.clear();
        entries.reportBulkWrite(log);
    }

    @Override
    public boolean replace(K key, V expected, V value) {
        entries.noteValue(key, value);
        UndoLog log = UndoLog.current(this);
        if (log != null && super.containsKey(key)) {
            entries.saveValue(key, log);
        }
        boolean replaced = super.replace(key, expected, value);
        if (replaced) {
            entries.reportWrite(key, log);
        } else {
            entries.noteOutcome(key, log);
        }
        return replaced;
    }

    @Override
    public @Nullable V replace(K key, V value) {
        entries.noteValue(key, value);
        UndoLog log = UndoLog.current(this);
        if (log != null && super.containsKey(key)) {
            entries.saveValue(key, log);
        }
        V old = super.replace(key, value);
        if (old != null || super.containsKey(key)) {
            entries.reportWrite(key, log);
        }
        return old;
    }

    @Override
    public V computeIfAbsent(K key, Function<? super K, ? extends V> mapping) {
        ScopeSlot.beforeRead(this);
        Objects.requireNonNull(mapping);
        V present = super.get(key);
        if (present != null) {
            return entries.trackReturned(present);
        }
        entries.noteKey(key);
        UndoLog log = UndoLog.current(this);
        if (log != null) {
            entries.saveValue(key, log);
        }
        int sizeBefore = super.size();
        V value = super.computeIfAbsent(key, mapping);
        if (value != null && log != null && entries.mutableKeys != null) {
            TableLog.changed(entries.mutableKeys, key, value, log);
        }
        resizeIfPending(key, sizeBefore);
        entries.reportAdded(key, sizeBefore, super.size(), log);
        entries.noteValue(key, value);
        return entries.trackReturned(value);
    }

    @Override
    public @Nullable V computeIfPresent(K key, BiFunction<? super K, ? super V, ? extends @Nullable V> remapping) {
        UndoLog log = UndoLog.current(this);
        int sizeBefore = super.size();
        V value = super.computeIfPresent(key, log == null ? remapping : withLogging(remapping, key, log));
        if (value != null || super.size() != sizeBefore) {
            entries.reportWrite(key, log);
        }
        entries.noteValue(key, value);
        return value;
    }

    @Override
    public @Nullable V compute(K key, BiFunction<? super K, ? super @Nullable V, ? extends @Nullable V> remapping) {
        entries.noteKey(key);
        UndoLog log = UndoLog.current(this);
        int sizeBefore = super.size();
        V value = super.compute(key, log == null ? remapping : withLogging(remapping, key, log));
        resizeIfPending(key, sizeBefore);
        entries.reportAdded(key, sizeBefore, super.size(), log);
        entries.noteValue(key, value);
        return value;
    }

    @Override
    public @Nullable V merge(K key, V value, BiFunction<? super V, ? super V, ? extends @Nullable V> remapping) {
        entries.noteKey(key);
        UndoLog log = UndoLog.current(this);
        if (log != null && super.get(key) == null) {
            entries.saveValue(key, log); // The function is not called for such a key, and so cannot log it.
        }
        int sizeBefore = super.size();
        V merged = super.merge(key, value, log == null ? remapping : withLogging(remapping, key, log));
        resizeIfPending(key, sizeBefore);
        entries.reportAdded(key, sizeBefore, super.size(), log);
        entries.noteValue(key, merged);
        return merged;
    }

    /**
     * Performs a resize that the JDK would defer to the next change, so that the table matches one loaded from a store.
     */
    private void resizeIfPending(K key, int sizeBefore) {
        if (entries.isResizePending(sizeBefore, super.size())) {
            V _ = super.compute(key, (_, value) -> value); // Keeps the value, but resizes first.
        }
    }

    /**
     * Wraps a remapping function. The old value is copied before the function runs, and the entry is logged after it,
     * since the function may have changed the entry.
     */
    private <T> BiFunction<T, V, @Nullable V> withLogging(
            BiFunction<? super T, ? super V, ? extends @Nullable V> remapping, K key, UndoLog log) {
        Objects.requireNonNull(remapping);
        return (first, second) -> {
            entries.copyValueIfUntracked(key, log);
            V value = remapping.apply(first, second);
            if (entries.mutableKeys != null && entries.hasUnstableKeys()) {
                TableLog.confirm(entries.mutableKeys, key, log);
            } else if (value == null) {
                entries.saveEntry(key, log);
            } else {
                entries.saveValue(key, log);
            }
            return value;
        };
    }

    @Override
    public void replaceAll(BiFunction<? super K, ? super V, ? extends V> function) {
        Objects.requireNonNull(function);
        entries.trackReturnedEntries();
        UndoLog log = UndoLog.current(this);
        if (log != null) {
            entries.saveAll(log);
        }
        try {
            super.replaceAll((key, value) -> {
                V replaced = function.apply(key, value);
                entries.noteValue(key, replaced);
                return replaced;
            });
        } finally {
            entries.reportBulkWrite(log); // The function may have thrown half-way.
        }
    }

    // ---- views

    @Override
    public Set<K> keySet() {
        return new MapViews.Keys<>(entries, super.keySet());
    }

    @Override
    public Collection<V> values() {
        return new MapViews.Values<>(entries, super.values(), super.entrySet());
    }

    @Override
    public Set<Map.Entry<K, V>> entrySet() {
        return new MapViews.Entries<>(entries, super.entrySet());
    }

    // ---- copies

    @Override
    @SuppressWarnings("unchecked") // A clone is of the same class.
    public TrackedHashMap<K, V> clone() {
        ScopeSlot.beforeRead(this);
        TrackedHashMap<K, V> copy = (TrackedHashMap<K, V>) super.clone();
        copy.entries = copy.new Log(entries);
        copy.mark = UndoLog.initialMark();
        copy.creation = NewObjects.now();
        return copy;
    }

    private Object writeReplace() {
        if (WrappedObjects.isAsked()) { // Not a real serialization: the runtime is looking behind a JDK wrapper.
            return this;
        }
        return new HashMap<>(this);
    }

    HashTableLog<K, V> table() {
        return entries;
    }

    /**
     * Grows the table of an empty map as if this many entries were added. {@code putAll} sizes the table by the size
     * that its argument reports.
     */
    @SuppressWarnings("NullAway") // The placeholder entry is removed before any caller sees it.
    void growFor(int many) {
        entries.notePutAll(many);
        super.putAll(new AbstractMap<>() {
            @Override
            public int size() {
                return many;
            }

            @Override
            public Set<Map.Entry<K, V>> entrySet() {
                return Set.of();
            }
        });
        super.put(null, null); // Allocates the table.
        super.remove(null);
        entries.noteInsertion(many);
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

    /** The class of {@code entries}. It adds access to the operations of {@link HashMap}, which log nothing. */
    private final class Log extends HashTableLog<K, V> {
        /** A sentinel value that no map contains. */
        private static final Object SENTINEL = new Object();

        Log() {}

        Log(int capacity, float load) {
            super(capacity, load);
        }

        Log(Log from) {
            super(from, size());
        }

        @Override
        Marked collection() {
            return TrackedHashMap.this;
        }

        @Override
        int count() {
            return size();
        }

        @Override
        boolean has(@Nullable Object key) {
            return TrackedHashMap.super.containsKey(key);
        }

        @Override
        @Nullable
        V get(@Nullable Object key) {
            return TrackedHashMap.super.get(key);
        }

        @Override
        void put(@Nullable K key, @Nullable V value) {
            TrackedHashMap.super.put(key, value);
        }

        @Override
        void remove(@Nullable Object key) {
            TrackedHashMap.super.remove(key);
        }

        @Override
        @Nullable
        Object[] keys() {
            return TrackedHashMap.super.keySet().toArray();
        }

        @Override
        @Nullable
        Object[] values() {
            return TrackedHashMap.super.values().toArray();
        }

        /**
         * Returns whether an entry still belongs to the map. The JDK does not reveal that, so this method sets the
         * entry's value to a sentinel and looks the key up.
         */
        @Override
        @SuppressWarnings("unchecked") // No caller ever sees the sentinel as a V.
        boolean isAttached(Map.Entry<K, V> entry) {
            V value = entry.getValue();
            entry.setValue((V) SENTINEL);
            try {
                return get(entry.getKey()) == SENTINEL;
            } finally {
                entry.setValue(value);
            }
        }
    }
}
