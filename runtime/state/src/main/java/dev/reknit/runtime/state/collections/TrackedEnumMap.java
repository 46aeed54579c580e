package dev.reknit.runtime.state.collections;

import dev.reknit.runtime.state.Marked;
import dev.reknit.runtime.state.NewObjects;
import dev.reknit.runtime.state.ScopeSlot;
import dev.reknit.runtime.state.TrackedCollection;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.state.wrappers.WrappedObjects;
import java.util.Collection;
import java.util.EnumMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An {@link EnumMap} that logs its changes. It is serialized as an {@code EnumMap}.
 *
 * <p>If unwoven code copies this map into another {@code EnumMap}, the JDK reads the values directly. Changes to those
 * values are rolled back only if the scope has accessed them in some other way.
 *
 * @param <K> the enum of the keys
 * @param <V> the type of values
 * @hidden Linkage for woven code; not part of the API.
 */
public final class TrackedEnumMap<K extends Enum<K>, V extends @Nullable Object> extends EnumMap<K, V>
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
    private transient Log entries = new Log();

    /** As {@link EnumMap#EnumMap(Class)}. */
    public TrackedEnumMap(Class<K> keyType) {
        super(keyType);
    }

    /** As {@link EnumMap#EnumMap(EnumMap)}. */
    public TrackedEnumMap(EnumMap<K, ? extends V> from) {
        super(from);
        super.entrySet().forEach(each -> entries.noteValue(each.getKey(), each.getValue()));
    }

    /** As {@link EnumMap#EnumMap(Map)}. */
    public TrackedEnumMap(Map<K, ? extends V> from) {
        // Copy to a plain EnumMap first: the superclass's constructor for a Map would call methods of this object.
        this(new EnumMap<K, V>(from));
    }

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
    public boolean equals(@Nullable Object o) {
        ScopeSlot.beforeRead(this);
        return super.equals(o);
    }

    @Override
    public int hashCode() {
        ScopeSlot.beforeRead(this);
        return super.hashCode();
    }

    @Override
    public @Nullable V get(@Nullable Object key) {
        ScopeSlot.beforeRead(this);
        V value = super.get(key);
        return value == null ? null : entries.trackReturned(value);
    }

    @Override
    public @Nullable V put(K key, V value) {
        entries.noteValue(key, value);
        UndoLog log = UndoLog.current(this);
        if (log != null) {
            entries.saveValue(key, log);
        }
        V old = super.put(key, value);
        entries.reportWrite(key, log);
        return old;
    }

    @Override
    public void putAll(Map<? extends K, ? extends V> from) {
        // The superclass would copy another EnumMap's array directly, without logging.
        from.forEach(this::put);
    }

    @Override
    public @Nullable V remove(@Nullable Object key) {
        UndoLog log = UndoLog.current(this);
        if (log != null && super.containsKey(key)) {
            entries.saveEntry(key, log);
        }
        int before = super.size();
        V removed = super.remove(key);
        if (super.size() != before) {
            entries.reportWrite(key, log);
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
    public Set<K> keySet() {
        return new MapViews.Keys<>(entries, super.keySet());
    }

    @Override
    public Collection<V> values() {
        return new MapViews.Values<>(entries, super.values(), super.entrySet());
    }

    @Override
    public Set<Map.Entry<K, V>> entrySet() {
        return new Entries<>(entries, super.entrySet());
    }

    @Override
    public TrackedEnumMap<K, V> clone() {
        ScopeSlot.beforeRead(this);
        TrackedEnumMap<K, V> copy = (TrackedEnumMap<K, V>) super.clone();
        copy.entries = copy.new Log(entries);
        copy.mark = UndoLog.initialMark();
        copy.creation = NewObjects.now();
        return copy;
    }

    private Object writeReplace() {
        if (WrappedObjects.isAsked()) { // Not a real serialization: the runtime is looking behind a JDK wrapper.
            return this;
        }
        return new EnumMap<>(this);
    }

    /** The entry set. As in the JDK, its {@code toArray} returns copies of the entries. */
    private static final class Entries<K, V extends @Nullable Object> extends MapViews.Entries<K, V> {
        private final MapContents<K, V> map;
        private final Set<Map.Entry<K, V>> entries;

        Entries(MapContents<K, V> map, Set<Map.Entry<K, V>> entries) {
            super(map, entries);
            this.map = map;
            this.entries = entries;
        }

        @Override
        public @Nullable Object[] toArray() {
            map.trackReturnedValues();
            return entries.toArray();
        }

        @Override
        public <T extends @Nullable Object> T[] toArray(T[] array) {
            map.trackReturnedValues();
            return entries.toArray(array);
        }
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

    /** The log, with access to the unlogged operations of {@link EnumMap}. */
    private final class Log extends MapLog<K, V> {
        Log() {}

        Log(Log from) {
            super(from);
        }

        @Override
        Marked collection() {
            return TrackedEnumMap.this;
        }

        @Override
        boolean has(@Nullable Object key) {
            return TrackedEnumMap.super.containsKey(key);
        }

        @Override
        @Nullable
        V get(@Nullable Object key) {
            return TrackedEnumMap.super.get(key);
        }

        @Override
        void put(@Nullable K key, @Nullable V value) {
            TrackedEnumMap.super.put(key, value);
        }

        @Override
        void remove(@Nullable Object key) {
            TrackedEnumMap.super.remove(key);
        }

        @Override
        @Nullable
        Object storedKey(@Nullable Object key) {
            return key;
        }

        @Override
        @Nullable
        Object[] keys() {
            return TrackedEnumMap.super.keySet().toArray();
        }

        @Override
        @Nullable
        Object[] values() {
            return TrackedEnumMap.super.values().toArray();
        }

        @Override
        boolean isAttached(Map.Entry<K, V> entry) {
            return has(entry.getKey());
        }

        /**
         * Copies the whole map, because setting the value of a removed entry stores that value in the map without
         * updating the size.
         */
        @Override
        void saveDetached(Map.Entry<K, V> entry, UndoLog log) {
            copyWholeMap(log);
        }
    }
}
