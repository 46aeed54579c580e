package dev.reknit.runtime.state.collections;

import java.util.AbstractSet;
import java.util.Collection;
import java.util.Iterator;
import java.util.SequencedSet;

/**
 * A {@link TrackedLinkedHashSet} that adds the method of Java 21 whose type does not exist in Java 17. Woven code that
 * was compiled for Java 21 or later uses this class instead of its superclass.
 *
 * @param <E> elements
 * @hidden Linkage for woven code; not part of the API.
 */
public final class SequencedLinkedHashSet<E> extends TrackedLinkedHashSet<E> implements SequencedSet<E> {
    private static final long serialVersionUID = 1L;

    /** Creates an empty set. */
    public SequencedLinkedHashSet() {}

    /** Creates an empty set with an initial capacity as in {@link java.util.HashMap}. */
    public SequencedLinkedHashSet(int capacity) {
        super(capacity);
    }

    /** Creates an empty set with an initial capacity and a load factor as in {@link java.util.HashMap}. */
    public SequencedLinkedHashSet(int capacity, float loadFactor) {
        super(capacity, loadFactor);
    }

    /** Creates a set of the same elements, in the order of their iteration. */
    public SequencedLinkedHashSet(Collection<? extends E> elements) {
        super(elements);
    }

    private SequencedLinkedHashSet(LinkedHashTable<E, Boolean> chain) {
        super(chain);
    }

    /** Returns a set that takes over the contents of a newly created set, and replaces it. */
    static <E> SequencedLinkedHashSet<E> of(TrackedLinkedHashSet<E> created) {
        return new SequencedLinkedHashSet<>(created.chain);
    }

    @Override
    public SequencedSet<E> reversed() {
        return new Reversed<>(this);
    }

    /** Returns a shallow copy of this set, which is also tracked. */
    @Override
    public Object clone() {
        return new SequencedLinkedHashSet<>(this);
    }

    /** A reverse-ordered view of the set. The inherited methods call the methods of this class. */
    private static final class Reversed<E> extends AbstractSet<E> implements SequencedSet<E> {
        private final SequencedLinkedHashSet<E> set;

        Reversed(SequencedLinkedHashSet<E> set) {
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
