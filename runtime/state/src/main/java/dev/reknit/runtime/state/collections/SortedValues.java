package dev.reknit.runtime.state.collections;

import dev.reknit.runtime.state.TrackedCollection;
import java.util.AbstractCollection;
import java.util.Collection;
import java.util.Iterator;
import java.util.Map;
import java.util.Spliterator;

/** The values of a {@link TrackedTreeMap}, in the order of their keys. */
final class SortedValues<K, V> extends AbstractCollection<V> implements TrackedCollection {
    private final transient OrderedContents<K> contents;
    private final transient Collection<Map.Entry<K, V>> entries;
    private final transient Collection<V> view;

    /**
     * Creates the view.
     *
     * @param entries the tracked entries, whose iterator logs removals
     * @param view the JDK's view of the values, for reading in bulk
     */
    SortedValues(OrderedContents<K> contents, Collection<Map.Entry<K, V>> entries, Collection<V> view) {
        this.contents = contents;
        this.entries = entries;
        this.view = view;
    }

    @Override
    public int size() {
        contents.beforeRead();
        return view.size();
    }

    @Override
    public boolean contains(Object value) {
        contents.beforeRead();
        return view.contains(value);
    }

    @Override
    public Iterator<V> iterator() {
        Iterator<Map.Entry<K, V>> each = entries.iterator();
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                return each.hasNext();
            }

            @Override
            public V next() {
                return each.next().getValue();
            }

            @Override
            public void remove() {
                each.remove();
            }
        };
    }

    @Override
    public Spliterator<V> spliterator() {
        contents.beforeRead();
        contents.trackAllReturned(view); // Copies untracked values for a rollback now, as the JDK's spliterator cannot.
        return new CopyingSpliterator<>(contents.collection(), view.spliterator(), each -> each);
    }
}
