package dev.reknit.runtime.state.collections;

import dev.reknit.runtime.state.wrappers.TrackedDelegate;
import dev.reknit.runtime.state.wrappers.WrappedObjects;
import java.io.Serializable;
import java.util.AbstractSet;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Replaces the set of {@link ConcurrentHashMap#newKeySet}, whose class is final and writes to its map by methods that
 * cannot be overridden. This one uses only the methods of a {@link TrackedConcurrentHashMap}, which log their changes.
 * It is serialized as the JDK's set.
 *
 * @param <E> the type of elements
 * @hidden Linkage for woven code; not part of the API.
 */
public final class TrackedKeySet<E> extends AbstractSet<E> implements Serializable, TrackedDelegate {
    private static final long serialVersionUID = 1L;

    private final TrackedConcurrentHashMap<E, Boolean> map = new TrackedConcurrentHashMap<>();

    /** Creates an empty set. */
    public TrackedKeySet() {}

    /** Returns the map whose keys are the elements. */
    public ConcurrentHashMap<E, Boolean> map() {
        return map;
    }

    @Override
    public boolean add(E element) {
        return map.putIfAbsent(element, true) == null;
    }

    @Override
    public boolean remove(Object element) {
        return map.remove(element) != null;
    }

    @Override
    public boolean contains(Object element) {
        return map.containsKey(element);
    }

    @Override
    public int size() {
        return map.size();
    }

    @Override
    public void clear() {
        map.clear();
    }

    @Override
    public Iterator<E> iterator() {
        Iterator<Map.Entry<E, Boolean>> entries = map.entrySet().iterator();
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                return entries.hasNext();
            }

            @Override
            public E next() {
                return entries.next().getKey();
            }

            @Override
            public void remove() {
                entries.remove();
            }
        };
    }

    /** Returns a spliterator that does not report an exact size, because other threads may change the size. */
    @Override
    public Spliterator<E> spliterator() {
        return Spliterators.spliterator(this, Spliterator.DISTINCT | Spliterator.NONNULL | Spliterator.CONCURRENT);
    }

    private Object writeReplace() {
        if (WrappedObjects.isAsked()) { // Not a real serialization: the runtime is looking behind a JDK wrapper.
            return this;
        }
        Set<E> plain = ConcurrentHashMap.newKeySet(size());
        plain.addAll(this);
        return plain;
    }
}
