package dev.reknit.runtime.state.collections;

import dev.reknit.runtime.state.Marked;
import dev.reknit.runtime.state.NewObjects;
import dev.reknit.runtime.state.TrackedCollection;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.state.wrappers.WrappedObjects;
import java.util.AbstractSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.NoSuchElementException;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/**
 * A {@link LinkedHashSet} that logs its changes, including those made through its iterators. It uses only the type of
 * its superclass: the elements are the keys of a {@link LinkedHashTable}.
 *
 * @param <E> elements
 * @hidden Linkage for woven code; not part of the API.
 */
public final class TrackedLinkedHashSet<E> extends LinkedHashSet<E> implements TrackedCollection, Marked {
    private static final long serialVersionUID = 1L;

    private transient volatile long mark;
    private final transient long creation = NewObjects.now();

    {
        long initialMark = UndoLog.initialMark(); // The initial mark; 0 unless created in a call on a durable object.
        if (initialMark != 0) {
            mark = initialMark;
        }
    }

    /** The elements, each mapped to true. Its mutators log or report each change. */
    final transient LinkedHashTable<E, Boolean> chain;

    /** Creates an empty set. */
    public TrackedLinkedHashSet() {
        this(new HashMap<>());
    }

    /** Creates an empty set with an initial capacity as in {@link HashMap}. */
    public TrackedLinkedHashSet(int capacity) {
        this(new HashMap<>(capacity));
    }

    /** Creates an empty set with an initial capacity and a load factor as in {@link HashMap}. */
    public TrackedLinkedHashSet(int capacity, float loadFactor) {
        this(new HashMap<>(capacity, loadFactor));
    }

    /** Creates a set of the same elements, in the order of their iteration. */
    public TrackedLinkedHashSet(Collection<? extends E> elements) {
        this(new HashMap<>(Math.max(2 * elements.size(), 11))); // The table does not determine the order.
        addAll(elements);
    }

    private TrackedLinkedHashSet(HashMap<E, Link<E, Boolean>> table) {
        this.chain = new LinkedHashTable<>(this, table);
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
    public boolean contains(Object element) {
        return chain.find(element) != null;
    }

    @Override
    public Object[] toArray() {
        return new ChainKeys<>(chain, /* backwards= */ false).toArray();
    }

    @Override
    public <T> T[] toArray(T[] array) {
        return new ChainKeys<>(chain, /* backwards= */ false).toArray(array);
    }

    @Override
    public Iterator<E> iterator() {
        return chain.iterator(Link::getKey, /* backwards= */ false);
    }

    // ---- changes

    @Override
    public boolean add(E element) {
        boolean added = chain.find(element) == null;
        if (added) {
            chain.insert(element, /* value= */ true, /* successor= */ null);
        }
        return added;
    }

    @Override
    public boolean remove(Object element) {
        return chain.removeKey(element);
    }

    @Override
    public void clear() {
        chain.clear();
    }

    // ---- methods of SequencedSet

    @Override
    public SequencedSet<E> reversed() {
        return new Reversed<>(this);
    }

    @Override
    public void addFirst(E element) {
        addBefore(element, chain.first());
    }

    @Override
    public void addLast(E element) {
        addBefore(element, /* successor= */ null);
    }

    private void addBefore(E element, @Nullable Link<E, Boolean> successor) {
        Link<E, Boolean> link = chain.find(element);
        if (link == null) {
            chain.insert(element, /* value= */ true, successor);
        } else {
            chain.move(link, successor);
        }
    }

    @Override
    public E getFirst() {
        return existing(chain.first()).getKey();
    }

    @Override
    public E getLast() {
        return existing(chain.last()).getKey();
    }

    @Override
    public E removeFirst() {
        return removed(existing(chain.first()));
    }

    @Override
    public E removeLast() {
        return removed(existing(chain.last()));
    }

    private static <E> Link<E, Boolean> existing(@Nullable Link<E, Boolean> link) {
        if (link == null) {
            throw new NoSuchElementException();
        }
        return link;
    }

    private E removed(Link<E, Boolean> link) {
        chain.remove(link);
        return link.getKey();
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

    // ---- copies

    /** Returns a shallow copy of this set, which is also tracked. */
    @Override
    public Object clone() {
        return new TrackedLinkedHashSet<>(this);
    }

    /** Serializes a plain {@link LinkedHashSet} instead. */
    private Object writeReplace() {
        if (WrappedObjects.isAsked()) { // Not a real serialization: the runtime is looking behind a JDK wrapper.
            return this;
        }
        LinkedHashSet<E> plain = new LinkedHashSet<>(Math.max(2 * size(), 11));
        chain.forEach(link -> plain.add(link.key));
        return plain;
    }

    /** A reverse-ordered view of the set. The inherited methods call the methods of this class. */
    private static final class Reversed<E> extends AbstractSet<E> implements SequencedSet<E> {
        private final TrackedLinkedHashSet<E> set;

        Reversed(TrackedLinkedHashSet<E> set) {
            this.set = set;
        }

        @Override
        public SequencedSet<E> reversed() {
            return set;
        }

        @Override
        public Iterator<E> iterator() {
            return set.chain.iterator(Link::getKey, /* backwards= */ true);
        }

        @Override
        public int size() {
            return set.size();
        }

        @Override
        public boolean contains(Object element) {
            return set.contains(element);
        }

        @Override
        public boolean add(E element) {
            return set.add(element);
        }

        @Override
        public void addFirst(E element) {
            set.addLast(element);
        }

        @Override
        public void addLast(E element) {
            set.addFirst(element);
        }

        @Override
        public boolean remove(Object element) {
            return set.remove(element);
        }
    }
}
