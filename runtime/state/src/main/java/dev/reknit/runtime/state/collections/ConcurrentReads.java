package dev.reknit.runtime.state.collections;

import dev.reknit.runtime.state.Marked;
import dev.reknit.runtime.state.NewObjects;
import dev.reknit.runtime.state.ScopeSlot;
import dev.reknit.runtime.state.UndoLog;
import java.util.Collections;
import java.util.Enumeration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.DoubleBinaryOperator;
import java.util.function.Function;
import java.util.function.IntBinaryOperator;
import java.util.function.LongBinaryOperator;
import java.util.function.ToDoubleBiFunction;
import java.util.function.ToDoubleFunction;
import java.util.function.ToIntBiFunction;
import java.util.function.ToIntFunction;
import java.util.function.ToLongBiFunction;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The read operations of a {@link TrackedConcurrentHashMap}. A key or value that cannot log its own changes is copied
 * into the undo log before it is returned. Bulk operations call functions on other threads, outside the checkpointed
 * call, so they first do this for all affected keys or values.
 */
abstract class ConcurrentReads<K, V> extends ConcurrentHashMap<K, V> implements Marked {
    private static final long serialVersionUID = 1L;

    private transient volatile long mark;
    private final transient long creation = NewObjects.now();

    {
        long initialMark = UndoLog.initialMark(); // The initial mark; 0 unless created in a call on a durable object.
        if (initialMark != 0) {
            mark = initialMark;
        }
    }

    final transient ConcurrentContents<K, V> entries = new ConcurrentContents<>(this);

    ConcurrentReads() {}

    ConcurrentReads(int initialCapacity) {
        super(initialCapacity);
    }

    ConcurrentReads(int initialCapacity, float loadFactor) {
        super(initialCapacity, loadFactor);
    }

    ConcurrentReads(int initialCapacity, float loadFactor, int concurrencyLevel) {
        super(initialCapacity, loadFactor, concurrencyLevel);
    }

    @Override
    public final int size() {
        ScopeSlot.beforeRead(this);
        return super.size();
    }

    @Override
    public final boolean isEmpty() {
        ScopeSlot.beforeRead(this);
        return super.isEmpty();
    }

    @Override
    public final long mappingCount() {
        ScopeSlot.beforeRead(this);
        return super.mappingCount();
    }

    @Override
    public final boolean containsValue(Object value) {
        ScopeSlot.beforeRead(this);
        return super.containsValue(value);
    }

    @Override
    public final boolean equals(@Nullable Object o) {
        ScopeSlot.beforeRead(this);
        return super.equals(o);
    }

    @Override
    public final int hashCode() {
        ScopeSlot.beforeRead(this);
        return super.hashCode();
    }

    @Override
    public final String toString() {
        ScopeSlot.beforeRead(this);
        return super.toString();
    }

    @Override
    public final @Nullable V get(Object key) {
        ScopeSlot.beforeRead(this);
        V value = super.get(key);
        return value == null ? null : entries.trackReturned(value);
    }

    @Override
    public final V getOrDefault(Object key, V otherwise) {
        ScopeSlot.beforeRead(this);
        return entries.trackReturned(super.getOrDefault(key, otherwise));
    }

    @Override
    public final void forEach(BiConsumer<? super K, ? super V> action) {
        Objects.requireNonNull(action);
        ScopeSlot.beforeRead(this);
        entries.reportIfOrderUnsteady();
        super.forEach((key, value) -> action.accept(entries.trackReturned(key), entries.trackReturned(value)));
    }

    @Override
    public final Enumeration<K> keys() {
        return Collections.enumeration(new MapViews.Keys<>(entries, super.keySet()));
    }

    @Override
    public final Enumeration<V> elements() {
        return Collections.enumeration(values());
    }

    final Object[] allKeys() {
        return super.keySet().toArray();
    }

    final Object[] allValues() {
        return super.values().toArray();
    }

    // ---- bulk operations

    @Override
    public final void forEach(long threshold, BiConsumer<? super K, ? super V> action) {
        entries.trackReturnedEntries();
        super.forEach(threshold, action);
    }

    @Override
    public final <U extends @Nullable Object> void forEach(
            long threshold, BiFunction<? super K, ? super V, ? extends U> transformer, Consumer<? super U> action) {
        entries.trackReturnedEntries();
        super.forEach(threshold, transformer, action);
    }

    @Override
    public final <U extends @Nullable Object> @Nullable U search(
            long threshold, BiFunction<? super K, ? super V, ? extends U> searchFunction) {
        entries.trackReturnedEntries();
        return super.search(threshold, searchFunction);
    }

    @Override
    public final <U extends @Nullable Object> @Nullable U reduce(
            long threshold,
            BiFunction<? super K, ? super V, ? extends U> transformer,
            BiFunction<? super U, ? super U, ? extends U> reducer) {
        entries.trackReturnedEntries();
        return super.reduce(threshold, transformer, reducer);
    }

    @Override
    public final double reduceToDouble(
            long threshold,
            ToDoubleBiFunction<? super K, ? super V> transformer,
            double basis,
            DoubleBinaryOperator reducer) {
        entries.trackReturnedEntries();
        return super.reduceToDouble(threshold, transformer, basis, reducer);
    }

    @Override
    public final long reduceToLong(
            long threshold,
            ToLongBiFunction<? super K, ? super V> transformer,
            long basis,
            LongBinaryOperator reducer) {
        entries.trackReturnedEntries();
        return super.reduceToLong(threshold, transformer, basis, reducer);
    }

    @Override
    public final int reduceToInt(
            long threshold, ToIntBiFunction<? super K, ? super V> transformer, int basis, IntBinaryOperator reducer) {
        entries.trackReturnedEntries();
        return super.reduceToInt(threshold, transformer, basis, reducer);
    }

    @Override
    public final void forEachKey(long threshold, Consumer<? super K> action) {
        entries.trackReturnedKeys();
        super.forEachKey(threshold, action);
    }

    @Override
    public final <U extends @Nullable Object> void forEachKey(
            long threshold, Function<? super K, ? extends U> transformer, Consumer<? super U> action) {
        entries.trackReturnedKeys();
        super.forEachKey(threshold, transformer, action);
    }

    @Override
    public final <U extends @Nullable Object> @Nullable U searchKeys(
            long threshold, Function<? super K, ? extends U> searchFunction) {
        entries.trackReturnedKeys();
        return super.searchKeys(threshold, searchFunction);
    }

    @Override
    public final @Nullable K reduceKeys(long threshold, BiFunction<? super K, ? super K, ? extends K> reducer) {
        entries.trackReturnedKeys();
        return super.reduceKeys(threshold, reducer);
    }

    @Override
    public final <U extends @Nullable Object> @Nullable U reduceKeys(
            long threshold,
            Function<? super K, ? extends U> transformer,
            BiFunction<? super U, ? super U, ? extends U> reducer) {
        entries.trackReturnedKeys();
        return super.reduceKeys(threshold, transformer, reducer);
    }

    @Override
    public final double reduceKeysToDouble(
            long threshold, ToDoubleFunction<? super K> transformer, double basis, DoubleBinaryOperator reducer) {
        entries.trackReturnedKeys();
        return super.reduceKeysToDouble(threshold, transformer, basis, reducer);
    }

    @Override
    public final long reduceKeysToLong(
            long threshold, ToLongFunction<? super K> transformer, long basis, LongBinaryOperator reducer) {
        entries.trackReturnedKeys();
        return super.reduceKeysToLong(threshold, transformer, basis, reducer);
    }

    @Override
    public final int reduceKeysToInt(
            long threshold, ToIntFunction<? super K> transformer, int basis, IntBinaryOperator reducer) {
        entries.trackReturnedKeys();
        return super.reduceKeysToInt(threshold, transformer, basis, reducer);
    }

    @Override
    public final void forEachValue(long threshold, Consumer<? super V> action) {
        entries.trackReturnedValues();
        super.forEachValue(threshold, action);
    }

    @Override
    public final <U extends @Nullable Object> void forEachValue(
            long threshold, Function<? super V, ? extends U> transformer, Consumer<? super U> action) {
        entries.trackReturnedValues();
        super.forEachValue(threshold, transformer, action);
    }

    @Override
    public final <U extends @Nullable Object> @Nullable U searchValues(
            long threshold, Function<? super V, ? extends U> searchFunction) {
        entries.trackReturnedValues();
        return super.searchValues(threshold, searchFunction);
    }

    @Override
    public final @Nullable V reduceValues(long threshold, BiFunction<? super V, ? super V, ? extends V> reducer) {
        entries.trackReturnedValues();
        return super.reduceValues(threshold, reducer);
    }

    @Override
    public final <U extends @Nullable Object> @Nullable U reduceValues(
            long threshold,
            Function<? super V, ? extends U> transformer,
            BiFunction<? super U, ? super U, ? extends U> reducer) {
        entries.trackReturnedValues();
        return super.reduceValues(threshold, transformer, reducer);
    }

    @Override
    public final double reduceValuesToDouble(
            long threshold, ToDoubleFunction<? super V> transformer, double basis, DoubleBinaryOperator reducer) {
        entries.trackReturnedValues();
        return super.reduceValuesToDouble(threshold, transformer, basis, reducer);
    }

    @Override
    public final long reduceValuesToLong(
            long threshold, ToLongFunction<? super V> transformer, long basis, LongBinaryOperator reducer) {
        entries.trackReturnedValues();
        return super.reduceValuesToLong(threshold, transformer, basis, reducer);
    }

    @Override
    public final int reduceValuesToInt(
            long threshold, ToIntFunction<? super V> transformer, int basis, IntBinaryOperator reducer) {
        entries.trackReturnedValues();
        return super.reduceValuesToInt(threshold, transformer, basis, reducer);
    }

    @Override
    public final void forEachEntry(long threshold, Consumer<? super Map.Entry<K, V>> action) {
        entries.trackReturnedEntries();
        super.forEachEntry(threshold, action);
    }

    @Override
    public final <U extends @Nullable Object> void forEachEntry(
            long threshold, Function<Map.Entry<K, V>, ? extends U> transformer, Consumer<? super U> action) {
        entries.trackReturnedEntries();
        super.forEachEntry(threshold, transformer, action);
    }

    @Override
    public final <U extends @Nullable Object> @Nullable U searchEntries(
            long threshold, Function<Map.Entry<K, V>, ? extends U> searchFunction) {
        entries.trackReturnedEntries();
        return super.searchEntries(threshold, searchFunction);
    }

    @Override
    public final Map.@Nullable Entry<K, V> reduceEntries(
            long threshold, BiFunction<Map.Entry<K, V>, Map.Entry<K, V>, ? extends Map.Entry<K, V>> reducer) {
        entries.trackReturnedEntries();
        return super.reduceEntries(threshold, reducer);
    }

    @Override
    public final <U extends @Nullable Object> @Nullable U reduceEntries(
            long threshold,
            Function<Map.Entry<K, V>, ? extends U> transformer,
            BiFunction<? super U, ? super U, ? extends U> reducer) {
        entries.trackReturnedEntries();
        return super.reduceEntries(threshold, transformer, reducer);
    }

    @Override
    public final double reduceEntriesToDouble(
            long threshold, ToDoubleFunction<Map.Entry<K, V>> transformer, double basis, DoubleBinaryOperator reducer) {
        entries.trackReturnedEntries();
        return super.reduceEntriesToDouble(threshold, transformer, basis, reducer);
    }

    @Override
    public final long reduceEntriesToLong(
            long threshold, ToLongFunction<Map.Entry<K, V>> transformer, long basis, LongBinaryOperator reducer) {
        entries.trackReturnedEntries();
        return super.reduceEntriesToLong(threshold, transformer, basis, reducer);
    }

    @Override
    public final int reduceEntriesToInt(
            long threshold, ToIntFunction<Map.Entry<K, V>> transformer, int basis, IntBinaryOperator reducer) {
        entries.trackReturnedEntries();
        return super.reduceEntriesToInt(threshold, transformer, basis, reducer);
    }

    @Override
    public long reknit$birth() {
        return creation;
    }

    @Override
    public final long reknit$mark() {
        return mark;
    }

    @Override
    public final void reknit$mark(long now) {
        mark = now;
    }
}
