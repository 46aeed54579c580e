package dev.reknit.runtime.state.collections;

import java.util.AbstractCollection;
import java.util.AbstractSet;
import java.util.Collection;
import java.util.Iterator;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.Spliterator;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The views of tracked maps. They wrap the JDK's views, and log the changes that the JDK's views make without calling
 * the map. {@code clear} needs no logging here, because the JDK's views call the map for it. {@link MapContents} copies
 * returned objects that cannot log their own changes, and reports an iteration whose order may differ in a replay.
 */
final class MapViews {
    private MapViews() {}

    /** The keys. */
    static final class Keys<K extends @Nullable Object> extends AbstractSet<K> {
        private final MapContents<K, ?> map;
        private final Set<K> keys;

        Keys(MapContents<K, ?> map, Set<K> keys) {
            this.map = map;
            this.keys = keys;
        }

        @Override
        public int size() {
            map.beforeRead();
            return keys.size();
        }

        @Override
        public boolean contains(@Nullable Object key) {
            map.beforeRead();
            return keys.contains(key);
        }

        @Override
        public boolean remove(@Nullable Object key) {
            return map.remove(key, keys, key);
        }

        @Override
        public void clear() {
            keys.clear();
        }

        @Override
        public Iterator<K> iterator() {
            map.beforeRead();
            return TrackedIterator.keys(map, keys.iterator());
        }

        @Override
        public Spliterator<K> spliterator() {
            map.trackReturnedKeys();
            return new CopyingSpliterator<>(map.collection(), keys.spliterator(), map::trackReturned);
        }

        @Override
        public void forEach(Consumer<? super K> action) {
            map.trackReturnedKeys();
            keys.forEach(action);
        }

        @Override
        public @Nullable Object[] toArray() {
            map.trackReturnedKeys();
            return keys.toArray();
        }

        @Override
        public <T extends @Nullable Object> T[] toArray(T[] array) {
            map.trackReturnedKeys();
            return keys.toArray(array);
        }
    }

    /** The values. */
    static class Values<K extends @Nullable Object, V extends @Nullable Object> extends AbstractCollection<V> {
        private final MapContents<K, V> map;
        private final Collection<V> values;
        private final Set<Map.Entry<K, V>> entries;

        Values(MapContents<K, V> map, Collection<V> values, Set<Map.Entry<K, V>> entries) {
            this.map = map;
            this.values = values;
            this.entries = entries;
        }

        @Override
        public int size() {
            map.beforeRead();
            return values.size();
        }

        @Override
        public boolean contains(@Nullable Object value) {
            map.beforeRead();
            return values.contains(value);
        }

        @Override
        public void clear() {
            values.clear();
        }

        @Override
        public Iterator<V> iterator() {
            map.beforeRead();
            return TrackedIterator.values(map, entries.iterator());
        }

        @Override
        public Spliterator<V> spliterator() {
            map.trackReturnedValues();
            return new CopyingSpliterator<>(map.collection(), values.spliterator(), map::trackReturned);
        }

        @Override
        public void forEach(Consumer<? super V> action) {
            map.trackReturnedValues();
            values.forEach(action);
        }

        @Override
        public @Nullable Object[] toArray() {
            map.trackReturnedValues();
            return values.toArray();
        }

        @Override
        public <T extends @Nullable Object> T[] toArray(T[] array) {
            map.trackReturnedValues();
            return values.toArray(array);
        }
    }

    /** The entry set. Its {@code toArray} uses the iterator. */
    static class Entries<K extends @Nullable Object, V extends @Nullable Object> extends AbstractSet<Map.Entry<K, V>> {
        private final MapContents<K, V> map;
        private final Set<Map.Entry<K, V>> entries;

        Entries(MapContents<K, V> map, Set<Map.Entry<K, V>> entries) {
            this.map = map;
            this.entries = entries;
        }

        @Override
        public int size() {
            map.beforeRead();
            return entries.size();
        }

        @Override
        public boolean contains(@Nullable Object entry) {
            map.beforeRead();
            return entries.contains(entry);
        }

        @Override
        public boolean remove(@Nullable Object entry) {
            return entry instanceof Map.Entry<?, ?> known && map.remove(known.getKey(), entries, entry);
        }

        @Override
        public void clear() {
            entries.clear();
        }

        @Override
        public Iterator<Map.Entry<K, V>> iterator() {
            map.beforeRead();
            return TrackedIterator.entries(map, entries.iterator());
        }

        @Override
        public Spliterator<Map.Entry<K, V>> spliterator() {
            map.trackReturnedEntries();
            return new CopyingSpliterator<>(map.collection(), entries.spliterator(), this::wrap);
        }

        @Override
        public void forEach(Consumer<? super Map.Entry<K, V>> action) {
            Objects.requireNonNull(action);
            map.beforeRead();
            map.reportIfOrderUnsteady();
            entries.forEach(each -> action.accept(wrap(each)));
        }

        private Map.Entry<K, V> wrap(Map.Entry<K, V> entry) {
            return new TrackedEntry<>(map, entry);
        }
    }
}
