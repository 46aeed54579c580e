package dev.reknit.runtime.state.collections;

import dev.reknit.runtime.state.ChangeTracker;
import dev.reknit.runtime.state.NewObjects;
import dev.reknit.runtime.state.ScopeSlot;
import dev.reknit.runtime.state.TrackedCollection;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.state.wrappers.WrappedObjects;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A {@link ConcurrentHashMap} that logs, key by key, the changes of a thread that is in a scope. It is serialized as a
 * {@code ConcurrentHashMap}.
 *
 * <p>Within a scope, every change is a {@code compute}, so the old value is logged while the key is locked. A change is
 * rolled back only if the map still holds the value that it wrote ({@link ConcurrentUndo}). The map provides no
 * isolation: other threads see changes before the scope has ended.
 *
 * <p><b>Limits.</b> The map is never copied as a whole, since other threads use it. So a key whose hash code a call
 * changes is lost, as in any hash table. Removals through {@link #keySet()}, whose class is final in the JDK, are
 * rolled back if the view was requested within the scope. That also restores entries that other threads have removed
 * since; see {@link KeySetUndo}.
 *
 * <p>Outside of scopes, a mutator changes the map without logging, and {@code entries.reportWrite} then notifies the
 * change tracker. The inherited helper {@code entries} also notes whether an inserted key or value is untracked, such
 * as a date, and then copies or reports it before it is returned.
 *
 * @param <K> the type of keys
 * @param <V> the type of values
 * @hidden Linkage for woven code; not part of the API.
 */
public final class TrackedConcurrentHashMap<K, V> extends ConcurrentReads<K, V> implements TrackedCollection {
    private static final long serialVersionUID = 1L;

    /** The {@linkplain UndoLog#epoch id of the scope} that last saved the key set, so that it does so only once. */
    private transient long keysAsked;

    /**
     * The size that the map would have if only its own methods had changed it. The key set bypasses them, so a
     * different real size shows {@link KeyCount} that the map must be saved. Null until the key set of a durable map is
     * handed out outside of scopes.
     */
    transient volatile @Nullable AtomicLong expectedSize;

    /** As {@link ConcurrentHashMap#ConcurrentHashMap()}. */
    public TrackedConcurrentHashMap() {}

    /** As {@link ConcurrentHashMap#ConcurrentHashMap(int)}. */
    public TrackedConcurrentHashMap(int initialCapacity) {
        super(initialCapacity);
    }

    /** As {@link ConcurrentHashMap#ConcurrentHashMap(Map)}. */
    public TrackedConcurrentHashMap(Map<? extends K, ? extends V> from) {
        super.putAll(new PutAllSource<>(entries, from));
    }

    /** As {@link ConcurrentHashMap#ConcurrentHashMap(int, float)}. */
    public TrackedConcurrentHashMap(int initialCapacity, float loadFactor) {
        super(initialCapacity, loadFactor);
    }

    /** As {@link ConcurrentHashMap#ConcurrentHashMap(int, float, int)}. */
    public TrackedConcurrentHashMap(int initialCapacity, float loadFactor, int concurrencyLevel) {
        super(initialCapacity, loadFactor, concurrencyLevel);
    }

    // ---- writing

    @Override
    public @Nullable V put(K key, V value) {
        entries.noteEntry(key, value);
        UndoLog log = UndoLog.current(this);
        if (log != null) {
            return putInScope(key, value, /* ifAbsent= */ false, log);
        }
        V old = super.put(key, value);
        countChange(old, value);
        entries.reportWrite(key, /* log= */ null);
        return old;
    }

    @Override
    public @Nullable V putIfAbsent(K key, V value) {
        entries.noteEntry(key, value);
        UndoLog log = UndoLog.current(this);
        if (log != null) {
            return putInScope(key, value, /* ifAbsent= */ true, log);
        }
        V present = super.putIfAbsent(key, value);
        if (present == null) {
            countChange(null, value);
            entries.reportWrite(key, /* log= */ null);
            return null;
        }
        return entries.trackReturned(present);
    }

    private @Nullable V putInScope(K key, V value, boolean ifAbsent, UndoLog log) {
        Objects.requireNonNull(value);
        OldValue<V> old = new OldValue<>();
        super.compute(key, (_, now) -> {
            old.value = now;
            if (now != null && ifAbsent) {
                return now;
            }
            logAndCount(key, now, value, /* isComputed= */ false, log);
            return value;
        });
        return old.tracked(entries);
    }

    @Override
    public void putAll(Map<? extends K, ? extends V> from) {
        if (!entries.mustLogOrReport(UndoLog.current(this))) {
            super.putAll(new PutAllSource<>(entries, from));
            entries.reportBulkWrite(/* log= */ null);
        } else {
            from.forEach(this::put);
        }
    }

    @Override
    @SuppressWarnings("unchecked") // A key of any type may be looked up.
    public @Nullable V remove(Object key) {
        UndoLog log = UndoLog.current(this);
        if (log == null) {
            V removed = super.remove(key);
            if (removed != null) {
                countChange(removed, null);
                entries.reportWrite(key, /* log= */ null);
            }
            return removed;
        }
        return super.containsKey(key) ? replaceInScope((K) key, null, log) : null;
    }

    @Override
    public boolean remove(Object key, @Nullable Object value) {
        return replaceIfEqual(key, value, null);
    }

    @Override
    public boolean replace(K key, V expected, V value) {
        Objects.requireNonNull(value);
        entries.noteValue(key, value);
        return replaceIfEqual(key, Objects.requireNonNull(expected), value);
    }

    /** Replaces a value that equals the expected one, or removes the entry if the new value is null. */
    @SuppressWarnings("unchecked") // A key of any type may be looked up.
    private boolean replaceIfEqual(Object key, @Nullable Object expected, @Nullable V value) {
        UndoLog log = UndoLog.current(this);
        if (log == null) {
            boolean done = value == null ? super.remove(key, expected) : super.replace((K) key, (V) expected, value);
            if (done) {
                countChange(expected, value);
                entries.reportWrite(key, /* log= */ null);
            }
            return done;
        }
        if (!super.containsKey(key)) {
            return false;
        }
        OldValue<V> old = new OldValue<>();
        super.computeIfPresent((K) key, (_, now) -> {
            if (now != expected && !now.equals(expected)) {
                return now;
            }
            old.value = now;
            logAndCount(key, now, value, /* isComputed= */ false, log);
            return value;
        });
        return old.value != null;
    }

    @Override
    public @Nullable V replace(K key, V value) {
        Objects.requireNonNull(value);
        entries.noteValue(key, value);
        UndoLog log = UndoLog.current(this);
        if (log == null) {
            V old = super.replace(key, value);
            if (old != null) {
                entries.reportWrite(key, /* log= */ null);
            }
            return old;
        }
        return super.containsKey(key) ? replaceInScope(key, value, log) : null;
    }

    /** Replaces an existing value, or removes the entry if the new value is null. */
    private @Nullable V replaceInScope(K key, @Nullable V value, UndoLog log) {
        OldValue<V> old = new OldValue<>();
        super.computeIfPresent(key, (_, now) -> {
            old.value = now;
            logAndCount(key, now, value, /* isComputed= */ false, log);
            return value;
        });
        return old.tracked(entries);
    }

    @Override
    public void clear() {
        if (UndoLog.current(this) == null) {
            super.clear();
            entries.reportBulkWrite(/* log= */ null);
        } else {
            super.keySet().forEach(this::remove);
        }
    }

    @Override
    public @Nullable V computeIfAbsent(K key, Function<? super K, ? extends @Nullable V> mapping) {
        ScopeSlot.beforeRead(this);
        Objects.requireNonNull(mapping);
        entries.noteKey(key);
        V known = super.get(key);
        if (known != null) {
            return entries.trackReturned(known);
        }
        UndoLog log = UndoLog.current(this);
        V value = super.computeIfAbsent(
                key, same -> beforeStoring(key, null, mapping.apply(same), /* isComputed= */ false, log));
        if (value == null) {
            return null;
        }
        entries.reportWrite(key, log);
        return entries.trackReturned(value);
    }

    @Override
    public @Nullable V computeIfPresent(K key, BiFunction<? super K, ? super V, ? extends @Nullable V> remapping) {
        Objects.requireNonNull(remapping);
        UndoLog log = UndoLog.current(this);
        V value = super.computeIfPresent(key, (same, now) -> {
            V next = remapping.apply(same, entries.trackReturned(now));
            return beforeStoring(key, now, next, /* isComputed= */ true, log);
        });
        entries.reportWrite(key, log);
        return value;
    }

    @Override
    public @Nullable V compute(K key, BiFunction<? super K, ? super @Nullable V, ? extends @Nullable V> remapping) {
        Objects.requireNonNull(remapping);
        entries.noteKey(key);
        UndoLog log = UndoLog.current(this);
        V value = super.compute(key, (same, now) -> {
            V next = remapping.apply(same, now == null ? null : entries.trackReturned(now));
            return beforeStoring(key, now, next, /* isComputed= */ true, log);
        });
        entries.reportWrite(key, log);
        return value;
    }

    @Override
    public @Nullable V merge(K key, V value, BiFunction<? super V, ? super V, ? extends @Nullable V> remapping) {
        Objects.requireNonNull(value);
        Objects.requireNonNull(remapping);
        entries.noteKey(key);
        UndoLog log = UndoLog.current(this);
        V merged = super.compute(key, (_, now) -> {
            V next = now == null ? value : remapping.apply(entries.trackReturned(now), value);
            return beforeStoring(key, now, next, /* isComputed= */ true, log);
        });
        entries.reportWrite(key, log);
        return merged;
    }

    @Override
    public void replaceAll(BiFunction<? super K, ? super V, ? extends V> function) {
        ScopeSlot.beforeRead(this);
        Objects.requireNonNull(function);
        entries.reportIfOrderUnsteady();
        for (Map.Entry<K, V> each : super.entrySet()) {
            K key = each.getKey();
            V value = each.getValue();
            // Retry if another thread has changed the value meanwhile, unless it has removed the key.
            while (value != null
                    && !replace(key, value, function.apply(entries.trackReturned(key), entries.trackReturned(value)))) {
                value = super.get(key);
            }
        }
    }

    /** Removes the entries that match, unless their values have changed since the test. */
    boolean removeIf(BiPredicate<K, V> test) {
        ScopeSlot.beforeRead(this);
        entries.reportIfOrderUnsteady();
        boolean removed = false;
        for (Map.Entry<K, V> each : super.entrySet()) {
            K key = entries.trackReturned(each.getKey());
            V value = entries.trackReturned(each.getValue());
            removed |= test.test(key, value) && remove(key, value);
        }
        return removed;
    }

    // ---- logging and counting

    /** Logs and counts a computed value before it is stored, while the key is locked. Returns that value. */
    private @Nullable V beforeStoring(
            K key, @Nullable V now, @Nullable V next, boolean isComputed, @Nullable UndoLog log) {
        entries.noteValue(key, next);
        if (log != null && now != next) {
            logAndCount(key, now, next, isComputed, log);
        } else {
            countChange(now, next);
        }
        return next;
    }

    /**
     * Logs and counts a change from {@code now} to {@code next}, where null means absent. Called inside a remapping
     * function, while the key is locked.
     */
    private void logAndCount(Object key, @Nullable V now, @Nullable V next, boolean isComputed, UndoLog log) {
        ConcurrentUndo.saveBeforeChange(this, next == null ? storedKey(key) : key, now, next, isComputed, log);
        countChange(now, next);
    }

    /** Updates {@link #expectedSize} if a change of a value adds or removes its key. */
    private void countChange(@Nullable Object before, @Nullable Object after) {
        AtomicLong expected = expectedSize;
        if (expected != null && (before == null) != (after == null)) {
            expected.addAndGet(before == null ? 1 : -1);
        }
    }

    /** Returns the map's own key object that equals the given key, so that a rollback restores that object. */
    private Object storedKey(Object key) {
        StoredKey probe = new StoredKey(key);
        Object found = super.containsKey(probe) ? probe.found() : null;
        return found == null ? key : found;
    }

    // ---- views

    @Override
    public KeySetView<K, V> keySet() {
        ScopeSlot.beforeKeySetView(this);
        UndoLog log = UndoLog.current();
        if (log != null) {
            entries.trackReturnedKeys();
            if (keysAsked != log.epoch()) {
                KeySetUndo.saveEntries(this, null, super.entrySet().toArray(), log);
                keysAsked = NewObjects.logs(this, log) ? log.epoch() : 0;
            }
        } else {
            handingOutKeys();
        }
        return super.keySet();
    }

    @Override
    public KeySetView<K, V> keySet(V mappedValue) {
        ScopeSlot.beforeKeySetView(this);
        entries.noteValue(null, mappedValue);
        // The view will add keys that this map never sees. Assume that they are untracked, as an array is.
        entries.noteKey(new Object[0]);
        UndoLog log = UndoLog.current();
        if (log != null) {
            entries.trackReturnedKeys();
            KeySetUndo.saveEntries(this, mappedValue, super.entrySet().toArray(), log);
        } else {
            handingOutKeys();
        }
        return super.keySet(mappedValue);
    }

    /** Starts to count the keys of a durable map, so that its size reveals changes through the key set. */
    private void handingOutKeys() {
        if (expectedSize == null && reknit$mark() != 0) {
            synchronized (entries) {
                if (expectedSize == null) {
                    expectedSize = new AtomicLong(mappingCount());
                }
            }
        }
        ChangeTracker.met(this); // Notifies the change tracker that any untracked object in here may now be changed.
    }

    @Override
    public Collection<V> values() {
        return new ConcurrentViews.Values<>(this, super.values(), super.entrySet());
    }

    @Override
    public Set<Map.Entry<K, V>> entrySet() {
        return new ConcurrentViews.Entries<>(this, super.entrySet());
    }

    private Object writeReplace() {
        if (WrappedObjects.isAsked()) { // Not a real serialization: the runtime is looking behind a JDK wrapper.
            return this;
        }
        return new ConcurrentHashMap<>(this);
    }

    /** Carries the old value out of a remapping function. */
    private static final class OldValue<V> {
        private @Nullable V value;

        @Nullable
        V tracked(MapContents<?, V> entries) {
            V found = value;
            return found == null ? null : entries.trackReturned(found);
        }
    }
}
