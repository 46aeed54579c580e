package dev.reknit.runtime.state.collections;

import java.util.AbstractMap;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A reverse-ordered view of a {@link TrackedLinkedHashMap}. The inherited methods call the methods of this class. */
final class ReversedMap<K, V> extends AbstractMap<K, V> implements SequencedMap<K, V> {
    private final TrackedLinkedHashMap<K, V> map;

    ReversedMap(TrackedLinkedHashMap<K, V> map) {
        this.map = map;
    }

    @Override
    public SequencedMap<K, V> reversed() {
        return map;
    }

    @Override
    public @Nullable V get(Object key) {
        return map.get(key);
    }

    @Override
    public V getOrDefault(Object key, V otherwise) {
        return map.getOrDefault(key, otherwise);
    }

    @Override
    public int size() {
        return map.size();
    }

    @Override
    public boolean containsKey(Object key) {
        return map.containsKey(key);
    }

    @Override
    public boolean containsValue(Object value) {
        return map.containsValue(value);
    }

    @Override
    public @Nullable V put(K key, V value) {
        return map.put(key, value);
    }

    @Override
    public @Nullable V putFirst(K key, V value) {
        return map.putLast(key, value);
    }

    @Override
    public @Nullable V putLast(K key, V value) {
        return map.putFirst(key, value);
    }

    @Override
    public @Nullable V putIfAbsent(K key, V value) {
        return map.putIfAbsent(key, value);
    }

    @Override
    public @Nullable V remove(Object key) {
        return map.remove(key);
    }

    @Override
    public boolean remove(Object key, Object value) {
        return map.remove(key, value);
    }

    @Override
    public @Nullable V replace(K key, V value) {
        return map.replace(key, value);
    }

    @Override
    public boolean replace(K key, V oldValue, V newValue) {
        return map.replace(key, oldValue, newValue);
    }

    @Override
    public @Nullable V computeIfAbsent(K key, Function<? super K, ? extends V> function) {
        return map.computeIfAbsent(key, function);
    }

    @Override
    public @Nullable V computeIfPresent(K key, BiFunction<? super K, ? super V, ? extends V> function) {
        return map.computeIfPresent(key, function);
    }

    @Override
    public @Nullable V compute(K key, BiFunction<? super K, ? super V, ? extends V> function) {
        return map.compute(key, function);
    }

    @Override
    public @Nullable V merge(K key, V value, BiFunction<? super V, ? super V, ? extends V> function) {
        return map.merge(key, value, function);
    }

    @Override
    public void putAll(Map<? extends K, ? extends V> more) {
        map.putAll(more);
    }

    @Override
    public void clear() {
        map.clear();
    }

    @Override
    public Set<K> keySet() {
        return new ChainKeys<>(map.chain, /* backwards= */ true);
    }

    @Override
    public Collection<V> values() {
        return new ChainValues<>(map, /* backwards= */ true);
    }

    @Override
    public Set<Map.Entry<K, V>> entrySet() {
        return new ChainEntries<>(map.chain, /* backwards= */ true);
    }

    @Override
    public void forEach(BiConsumer<? super K, ? super V> action) {
        Objects.requireNonNull(action);
        map.chain.forEach(link -> action.accept(link.getKey(), link.getValue()), /* backwards= */ true);
    }

    @Override
    public void replaceAll(BiFunction<? super K, ? super V, ? extends V> function) {
        Objects.requireNonNull(function);
        map.chain.forEach(link -> link.setValue(function.apply(link.getKey(), link.getValue())), /* backwards= */ true);
    }
}
