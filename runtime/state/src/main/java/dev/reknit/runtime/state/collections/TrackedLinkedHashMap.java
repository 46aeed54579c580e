package dev.reknit.runtime.state.collections;

import dev.reknit.runtime.state.Marked;
import dev.reknit.runtime.state.NewObjects;
import dev.reknit.runtime.state.TrackedCollection;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.state.wrappers.WrappedObjects;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedCollection;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A {@link LinkedHashMap}, in insertion or access order, that logs its changes, including those made through its views,
 * iterators and entries. It uses only the type of its superclass: the entries are in a {@link LinkedHashTable}.
 *
 * @param <K> keys
 * @param <V> values
 * @hidden Linkage for woven code; not part of the API.
 */
public final class TrackedLinkedHashMap<K, V> extends LinkedHashMap<K, V> implements TrackedCollection, Marked {
    private static final long serialVersionUID = 1L;

    private transient volatile long mark;
    private final transient long creation = NewObjects.now();

    {
        long initialMark = UndoLog.initialMark(); // The initial mark; 0 unless created in a call on a durable object.
        if (initialMark != 0) {
            mark = initialMark;
        }
    }

    /**
     * The entries. Its mutators log or report each change, and its {@code trackReturned} copies or reports a returned
     * object that cannot log its own changes.
     */
    final transient LinkedHashTable<K, V> chain;

    /** Whether the map is in access order rather than insertion order. */
    public final transient boolean byAccess;

    /** Creates an empty map in order of insertion. */
    public TrackedLinkedHashMap() {
        this(new HashMap<>(), /* byAccess= */ false);
    }

    /** Creates an empty map in insertion order, with an initial capacity as in {@link HashMap}. */
    public TrackedLinkedHashMap(int capacity) {
        this(new HashMap<>(capacity), /* byAccess= */ false);
    }

    /** Creates an empty map in insertion order, with an initial capacity and a load factor as in {@link HashMap}. */
    public TrackedLinkedHashMap(int capacity, float loadFactor) {
        this(new HashMap<>(capacity, loadFactor), /* byAccess= */ false);
    }

    /** Creates an empty map, in order of access if {@code byAccess}. */
    public TrackedLinkedHashMap(int capacity, float loadFactor, boolean byAccess) {
        this(new HashMap<>(capacity, loadFactor), byAccess);
    }

    /** Creates a map with the same entries, in order of insertion. */
    public TrackedLinkedHashMap(Map<? extends K, ? extends V> map) {
        this();
        putAll(map);
    }

    private TrackedLinkedHashMap(HashMap<K, Link<K, V>> table, boolean byAccess) {
        this.chain = new LinkedHashTable<>(this, table);
        this.byAccess = byAccess;
    }

    // ---- reading

    @Override
    public int size() {
        return chain.size();
    }

    @Override
    public boolean isEmpty() {
        return chain.size() == 0;
    }

    @Override
    public boolean containsKey(Object key) {
        return chain.find(key) != null;
    }

    @Override
    public boolean containsValue(Object value) {
        for (Link<K, V> each = chain.first(); each != null; each = each.after) {
            if (Objects.equals(value, each.value)) {
                return true;
            }
        }
        return false;
    }

    @Override
    public @Nullable V get(Object key) {
        Link<K, V> link = chain.find(key);
        return link == null ? null : access(link);
    }

    @Override
    public V getOrDefault(Object key, V otherwise) {
        Link<K, V> link = chain.find(key);
        return link == null ? otherwise : access(link);
    }

    /** Returns the value of an entry, which counts as an access. */
    private V access(Link<K, V> link) {
        recordAccess(link);
        return chain.trackReturned(link.value);
    }

    /** Moves an entry to the end if the map is in access order. Even a read is then a change that is rolled back. */
    private void recordAccess(Link<K, V> link) {
        if (byAccess) {
            chain.move(link, /* successor= */ null);
        }
    }

    @Override
    public void forEach(BiConsumer<? super K, ? super V> action) {
        Objects.requireNonNull(action);
        chain.forEach(link -> action.accept(link.getKey(), link.getValue()));
    }

    // ---- changes

    @Override
    public @Nullable V put(K key, V value) {
        Link<K, V> link = chain.find(key);
        if (link == null) {
            chain.insert(key, value, /* successor= */ null);
            return null;
        }
        return replaceValue(link, value);
    }

    /** Replaces an entry's value, which counts as an access, and returns the old value. */
    private V replaceValue(Link<K, V> link, V value) {
        V old = link.value;
        chain.set(link, value);
        recordAccess(link);
        return chain.trackReturned(old);
    }

    @Override
    public void putAll(Map<? extends K, ? extends V> map) {
        for (Map.Entry<? extends K, ? extends V> each : map.entrySet()) {
            put(each.getKey(), each.getValue());
        }
    }

    @Override
    public @Nullable V putIfAbsent(K key, V value) {
        Link<K, V> link = chain.find(key);
        if (link == null || link.value == null) {
            return put(key, value);
        }
        return access(link);
    }

    @Override
    public @Nullable V remove(Object key) {
        Link<K, V> link = chain.find(key);
        if (link == null) {
            return null;
        }
        chain.remove(link);
        return chain.trackReturned(link.value);
    }

    @Override
    public boolean remove(Object key, Object value) {
        Link<K, V> link = chain.find(key);
        if (link == null || !Objects.equals(value, link.value)) {
            return false;
        }
        chain.remove(link);
        return true;
    }

    @Override
    public @Nullable V replace(K key, V value) {
        Link<K, V> link = chain.find(key);
        return link == null ? null : replaceValue(link, value);
    }

    @Override
    public boolean replace(K key, V oldValue, V newValue) {
        Link<K, V> link = chain.find(key);
        if (link == null || !Objects.equals(link.value, oldValue)) {
            return false;
        }
        replaceValue(link, newValue);
        return true;
    }

    @Override
    public void replaceAll(BiFunction<? super K, ? super V, ? extends V> function) {
        Objects.requireNonNull(function);
        chain.forEach(link -> link.setValue(function.apply(link.getKey(), link.getValue())));
    }

    @Override
    public void clear() {
        chain.clear();
    }

    @Override
    public @Nullable V computeIfAbsent(K key, Function<? super K, ? extends V> function) {
        Objects.requireNonNull(function);
        Link<K, V> link = chain.find(key);
        if (link != null && link.value != null) {
            return access(link);
        }
        int before = chain.modCount();
        V value = function.apply(key);
        chain.checkUnchangedSince(before);
        return value == null ? null : store(key, link, value);
    }

    @Override
    public @Nullable V computeIfPresent(K key, BiFunction<? super K, ? super V, ? extends @Nullable V> function) {
        Objects.requireNonNull(function);
        Link<K, V> link = chain.find(key);
        return link == null || link.value == null ? null : remap(key, link, function);
    }

    @Override
    public @Nullable V compute(K key, BiFunction<? super K, ? super @Nullable V, ? extends @Nullable V> function) {
        Objects.requireNonNull(function);
        return remap(key, chain.find(key), function);
    }

    @Override
    public @Nullable V merge(K key, V value, BiFunction<? super V, ? super V, ? extends @Nullable V> function) {
        Objects.requireNonNull(value);
        Objects.requireNonNull(function);
        Link<K, V> link = chain.find(key);
        return link == null || link.value == null
                ? store(key, link, value)
                : remap(key, link, (_, old) -> function.apply(old, value));
    }

    /** Applies a function to an entry, which is null if absent. Stores the result, or removes the entry for null. */
    private @Nullable V remap(
            K key,
            @Nullable Link<K, V> link,
            BiFunction<? super K, ? super @Nullable V, ? extends @Nullable V> function) {
        int before = chain.modCount();
        V value = function.apply(key, link == null ? null : link.getValue());
        chain.checkUnchangedSince(before);
        if (value != null) {
            return store(key, link, value);
        }
        if (link != null) {
            chain.remove(link);
        }
        return null;
    }

    /** Stores a value in the given entry, or in a new one if that is null, and returns the value. */
    private V store(K key, @Nullable Link<K, V> link, V value) {
        if (link == null) {
            chain.insert(key, value, /* successor= */ null);
        } else {
            replaceValue(link, value);
        }
        return chain.trackReturned(value);
    }

    // ---- methods of SequencedMap

    @Override
    public @Nullable V putFirst(K key, V value) {
        return putBefore(key, value, chain.first());
    }

    @Override
    public @Nullable V putLast(K key, V value) {
        return putBefore(key, value, /* successor= */ null);
    }

    private @Nullable V putBefore(K key, V value, @Nullable Link<K, V> successor) {
        Link<K, V> link = chain.find(key);
        if (link == null) {
            chain.insert(key, value, successor);
            return null;
        }
        V old = link.value;
        chain.set(link, value);
        chain.move(link, successor);
        return chain.trackReturned(old);
    }

    @Override
    public Map.@Nullable Entry<K, V> firstEntry() {
        return copy(chain.first());
    }

    @Override
    public Map.@Nullable Entry<K, V> lastEntry() {
        return copy(chain.last());
    }

    @Override
    public Map.@Nullable Entry<K, V> pollFirstEntry() {
        return poll(chain.first());
    }

    @Override
    public Map.@Nullable Entry<K, V> pollLastEntry() {
        return poll(chain.last());
    }

    private static <K, V> Map.@Nullable Entry<K, V> copy(@Nullable Link<K, V> link) {
        return link == null ? null : new SimpleImmutableEntry<>(link);
    }

    private Map.@Nullable Entry<K, V> poll(@Nullable Link<K, V> link) {
        Map.Entry<K, V> copy = copy(link);
        if (link != null) {
            chain.remove(link);
        }
        return copy;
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

    // ---- views and copies

    @Override
    public SequencedMap<K, V> reversed() {
        return new ReversedMap<>(this);
    }

    @Override
    public SequencedSet<K> sequencedKeySet() {
        return new ChainKeys<>(chain, /* backwards= */ false);
    }

    @Override
    public SequencedCollection<V> sequencedValues() {
        return new ChainValues<>(this, /* backwards= */ false);
    }

    @Override
    public SequencedSet<Map.Entry<K, V>> sequencedEntrySet() {
        return new ChainEntries<>(chain, /* backwards= */ false);
    }

    @Override
    public Set<K> keySet() {
        return sequencedKeySet();
    }

    @Override
    public Collection<V> values() {
        return sequencedValues();
    }

    @Override
    public Set<Map.Entry<K, V>> entrySet() {
        return sequencedEntrySet();
    }

    /** Returns a shallow copy of this map, which is also tracked. */
    @Override
    public Object clone() {
        TrackedLinkedHashMap<K, V> clone = new TrackedLinkedHashMap<>(new HashMap<>(), byAccess);
        clone.putAll(this);
        return clone;
    }

    /** Serializes a plain {@link LinkedHashMap} instead. */
    private Object writeReplace() {
        if (WrappedObjects.isAsked()) { // Not a real serialization: the runtime is looking behind a JDK wrapper.
            return this;
        }
        LinkedHashMap<K, V> plain = new LinkedHashMap<>(16, 0.75f, byAccess);
        chain.forEach(link -> plain.put(link.key, link.value));
        return plain;
    }
}
