package dev.reknit.runtime.state.collections;

import dev.reknit.runtime.state.TrackedCollection;
import dev.reknit.runtime.state.UndoLog;
import java.util.AbstractSet;
import java.util.Comparator;
import java.util.Iterator;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.Spliterator;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The entry set of a {@link TrackedTreeMap} or of a submap. It wraps the JDK's set, iterators and entries, and logs
 * through the map's {@link OrderedContents}. That also copies returned objects that cannot log their own changes, and
 * reports writes outside of scopes to the change tracker.
 */
final class SortedEntries<K, V> extends AbstractSet<Map.Entry<K, V>> implements TrackedCollection {
    private final transient OrderedContents<K> contents;
    private final transient Set<Map.Entry<K, V>> view;

    SortedEntries(OrderedContents<K> contents, Set<Map.Entry<K, V>> view) {
        this.contents = contents;
        this.view = view;
    }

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
    public boolean contains(Object entry) {
        contents.beforeRead();
        return view.contains(entry);
    }

    @SuppressWarnings("unchecked")
    @Override
    public boolean remove(Object entry) {
        if (!contains(entry)) {
            return false;
        }
        K key = (K) ((Map.Entry<?, ?>) entry).getKey();
        UndoLog log = UndoLog.current(contents.collection());
        contents.saveBeforeChange(key, log);
        boolean removed = view.remove(entry);
        contents.reportWrite(key, log);
        return removed;
    }

    @Override
    public Iterator<Map.Entry<K, V>> iterator() {
        contents.beforeRead();
        return new Entries<>(contents, view.iterator());
    }

    @Override
    public Spliterator<Map.Entry<K, V>> spliterator() {
        return new Split<>(contents, view.spliterator());
    }

    /** An entry of the tree that logs its old value before a new one is set. */
    private static final class Entry<K, V> implements Map.Entry<K, V>, TrackedCollection {
        private final transient OrderedContents<K> contents;
        private final transient Map.Entry<K, V> entry;

        Entry(OrderedContents<K> contents, Map.Entry<K, V> entry) {
            this.contents = contents;
            this.entry = entry;
        }

        @Override
        public K getKey() {
            return contents.trackReturned(entry.getKey());
        }

        @Override
        public V getValue() {
            contents.beforeRead();
            return contents.trackReturned(entry.getValue());
        }

        @Override
        public V setValue(V value) {
            contents.noteValue(entry.getKey(), value);
            UndoLog log = UndoLog.current(contents.collection());
            contents.saveBeforeChangeOfStored(entry.getKey(), entry.getValue(), log);
            V old = entry.setValue(value);
            contents.reportStored(entry.getKey(), value, log);
            return contents.trackReturned(old);
        }

        @Override
        public boolean equals(@Nullable Object other) {
            contents.beforeRead();
            return entry.equals(other);
        }

        @Override
        public int hashCode() {
            contents.beforeRead();
            return entry.hashCode();
        }

        @Override
        public String toString() {
            contents.beforeRead();
            return entry.toString();
        }
    }

    private static final class Entries<K, V> implements Iterator<Map.Entry<K, V>> {
        private final OrderedContents<K> contents;
        private final Iterator<Map.Entry<K, V>> entries;
        private Map.@Nullable Entry<K, V> last;

        Entries(OrderedContents<K> contents, Iterator<Map.Entry<K, V>> entries) {
            this.contents = contents;
            this.entries = entries;
        }

        @Override
        public boolean hasNext() {
            contents.beforeRead();
            return entries.hasNext();
        }

        @Override
        public Map.Entry<K, V> next() {
            contents.beforeRead();
            Map.Entry<K, V> next = entries.next();
            last = next;
            return new Entry<>(contents, next);
        }

        @Override
        public void remove() {
            Map.Entry<K, V> removed = last;
            if (removed == null) {
                throw new IllegalStateException();
            }
            K key = removed.getKey(); // Read the key before the removal, which may reuse this entry for another key.
            UndoLog log = UndoLog.current(contents.collection());
            contents.saveBeforeChangeOfStored(key, removed.getValue(), log);
            entries.remove();
            contents.reportWrite(key, log);
            last = null;
        }
    }

    private static final class Split<K, V> implements Spliterator<Map.Entry<K, V>> {
        private final OrderedContents<K> contents;
        private final Spliterator<Map.Entry<K, V>> entries;

        Split(OrderedContents<K> contents, Spliterator<Map.Entry<K, V>> entries) {
            this.contents = contents;
            this.entries = entries;
        }

        private Consumer<Map.Entry<K, V>> wrapping(Consumer<? super Map.Entry<K, V>> action) {
            return entry -> action.accept(new Entry<>(contents, entry));
        }

        @Override
        public boolean tryAdvance(Consumer<? super Map.Entry<K, V>> action) {
            contents.beforeRead();
            return entries.tryAdvance(wrapping(Objects.requireNonNull(action)));
        }

        @Override
        public void forEachRemaining(Consumer<? super Map.Entry<K, V>> action) {
            contents.beforeRead();
            entries.forEachRemaining(wrapping(Objects.requireNonNull(action)));
        }

        @Override
        public @Nullable Spliterator<Map.Entry<K, V>> trySplit() {
            contents.beforeRead();
            Spliterator<Map.Entry<K, V>> part = entries.trySplit();
            return part == null ? null : new Split<>(contents, part);
        }

        @Override
        public long estimateSize() {
            contents.beforeRead();
            return entries.estimateSize();
        }

        @Override
        public int characteristics() {
            return entries.characteristics();
        }

        @Override
        public @Nullable Comparator<? super Map.Entry<K, V>> getComparator() {
            return entries.getComparator();
        }
    }
}
