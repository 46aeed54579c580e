package dev.reknit.runtime.state.collections;

import dev.reknit.runtime.state.ChangeTracker;
import dev.reknit.runtime.state.Marked;
import dev.reknit.runtime.state.NewObjects;
import dev.reknit.runtime.state.ScopeSlot;
import dev.reknit.runtime.state.TrackedCollection;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.state.wrappers.WrappedObjects;
import java.util.Arrays;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedList;
import java.util.ListIterator;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Spliterator;
import org.jspecify.annotations.Nullable;

/**
 * A {@link LinkedList} that logs its changes. The superclass offers access only by index or at the ends, so undoing an
 * iterator's removal in the middle would take a traversal. The elements are therefore held in {@link LinkedNodes}, and
 * the superclass's nodes are unused. Sublists and bulk operations are inherited from {@code AbstractList} and
 * {@code List}, which use the iterator.
 *
 * @hidden Linkage for woven code; not part of the API.
 */
public final class TrackedLinkedList<E extends @Nullable Object> extends LinkedList<E>
        implements TrackedCollection, Marked {
    private static final long serialVersionUID = 1;

    private transient volatile long mark;
    private final transient long creation = NewObjects.now();

    {
        long initialMark = UndoLog.initialMark(); // The initial mark; 0 unless created in a call on a durable object.
        if (initialMark != 0) {
            mark = initialMark;
        }
    }

    /** Tracks returned elements that cannot log their own changes, such as dates, by copying or reporting them. */
    private final transient Elements elements = new Elements(this);

    private final transient LinkedNodes<E> nodes = new LinkedNodes<>(this);

    /** Creates an empty list. */
    public TrackedLinkedList() {}

    /** Creates a list of the elements of a collection. */
    public TrackedLinkedList(Collection<? extends E> c) {
        addAll(c);
    }

    // ---- by index and by element

    @Override
    public int size() {
        ScopeSlot.beforeRead(this);
        return nodes.size();
    }

    @Override
    public E get(int index) {
        return elements.trackReturned(nodes.at(Objects.checkIndex(index, size())).item);
    }

    @Override
    public E set(int index, E element) {
        LinkedNodes.Node<E> node = nodes.at(Objects.checkIndex(index, size()));
        E old = elements.trackReturned(node.item);
        replace(node, element);
        return old;
    }

    @Override
    public void add(int index, E element) {
        insert(nodes.at(checkPosition(index)), element);
    }

    @Override
    public boolean addAll(int index, Collection<? extends E> c) {
        checkPosition(index);
        @Nullable Object[] added = c.toArray();
        elements.noteAdded(added);
        return nodes.insert(nodes.at(index), added);
    }

    @Override
    public boolean addAll(Collection<? extends E> c) {
        return addAll(size(), c);
    }

    private int checkPosition(int index) {
        if (index < 0 || index > size()) {
            throw new IndexOutOfBoundsException("Index: " + index + ", Size: " + size());
        }
        return index;
    }

    @Override
    public E remove(int index) {
        return take(nodes.at(Objects.checkIndex(index, size())));
    }

    @Override
    public int indexOf(@Nullable Object o) {
        ScopeSlot.beforeRead(this);
        int index = 0;
        for (LinkedNodes.Node<E> each = nodes.first(); each != nodes.end(); each = each.next()) {
            if (Objects.equals(o, each.item)) {
                return index;
            }
            index++;
        }
        return -1;
    }

    @Override
    public int lastIndexOf(@Nullable Object o) {
        int index = size() - 1;
        for (LinkedNodes.Node<E> each = nodes.last(); each != nodes.end(); each = each.previous()) {
            if (Objects.equals(o, each.item)) {
                return index;
            }
            index--;
        }
        return -1;
    }

    @Override
    public boolean contains(@Nullable Object o) {
        return indexOf(o) >= 0;
    }

    @Override
    public boolean remove(@Nullable Object o) {
        return removeFirstOccurrence(o);
    }

    @Override
    public boolean removeFirstOccurrence(@Nullable Object o) {
        ScopeSlot.beforeRead(this);
        for (LinkedNodes.Node<E> each = nodes.first(); each != nodes.end(); each = each.next()) {
            if (Objects.equals(o, each.item)) {
                take(each);
                return true;
            }
        }
        return false;
    }

    @Override
    public boolean removeLastOccurrence(@Nullable Object o) {
        ScopeSlot.beforeRead(this);
        for (LinkedNodes.Node<E> each = nodes.last(); each != nodes.end(); each = each.previous()) {
            if (Objects.equals(o, each.item)) {
                take(each);
                return true;
            }
        }
        return false;
    }

    @Override
    public void clear() {
        if (elements.mayHoldUntracked()) {
            elements.trackAllReturned(nodes.copyInto(new @Nullable Object[size()]));
        }
        nodes.clear();
    }

    // ---- at the ends

    @Override
    public E getFirst() {
        ScopeSlot.beforeRead(this);
        return elements.trackReturned(present(nodes.first()).item);
    }

    @Override
    public E getLast() {
        ScopeSlot.beforeRead(this);
        return elements.trackReturned(present(nodes.last()).item);
    }

    @Override
    public E element() {
        return getFirst();
    }

    @Override
    public @Nullable E peek() {
        return peekFirst();
    }

    @Override
    public @Nullable E peekFirst() {
        ScopeSlot.beforeRead(this);
        return elements.<@Nullable E>trackReturned(nodes.first().item); // The sentinel's null if the list is empty.
    }

    @Override
    public @Nullable E peekLast() {
        ScopeSlot.beforeRead(this);
        return elements.<@Nullable E>trackReturned(nodes.last().item);
    }

    @Override
    public boolean add(E e) {
        addLast(e);
        return true;
    }

    @Override
    public boolean offer(E e) {
        return add(e);
    }

    @Override
    public boolean offerLast(E e) {
        return add(e);
    }

    @Override
    public boolean offerFirst(E e) {
        addFirst(e);
        return true;
    }

    @Override
    public void push(E e) {
        addFirst(e);
    }

    @Override
    public void addFirst(E e) {
        ScopeSlot.beforeRead(this);
        insert(nodes.first(), e);
    }

    @Override
    public void addLast(E e) {
        insert(nodes.end(), e);
    }

    @Override
    public E pop() {
        return removeFirst();
    }

    @Override
    public E remove() {
        return removeFirst();
    }

    @Override
    public E removeFirst() {
        ScopeSlot.beforeRead(this);
        return take(present(nodes.first()));
    }

    @Override
    public E removeLast() {
        ScopeSlot.beforeRead(this);
        return take(present(nodes.last()));
    }

    @Override
    public @Nullable E poll() {
        return pollFirst();
    }

    @Override
    public @Nullable E pollFirst() {
        return isEmpty() ? null : take(nodes.first());
    }

    @Override
    public @Nullable E pollLast() {
        return isEmpty() ? null : take(nodes.last());
    }

    /** Returns the node, or throws if it is the sentinel, which is the first and last node of an empty list. */
    private LinkedNodes.Node<E> present(LinkedNodes.Node<E> node) {
        if (node == nodes.end()) {
            throw new NoSuchElementException();
        }
        return node;
    }

    // ---- changes

    void replace(LinkedNodes.Node<E> node, E element) {
        elements.noteAdded(element);
        nodes.set(node, element);
    }

    void insert(LinkedNodes.Node<E> before, E element) {
        elements.noteAdded(element);
        nodes.insert(before, new @Nullable Object[] {element});
    }

    private E take(LinkedNodes.Node<E> node) {
        E taken = elements.trackReturned(node.item);
        nodes.remove(node);
        return taken;
    }

    LinkedNodes<E> nodes() {
        return nodes;
    }

    /** Returns {@code modCount}, for iterators that are not nested in this class. */
    int changes() {
        return modCount;
    }

    void changed() {
        modCount++;
    }

    // ---- iterating

    @Override
    public ListIterator<E> listIterator(int index) {
        return new ElementIterator<>(new LinkedCursor<>(this, nodes, checkPosition(index)), elements);
    }

    @Override
    public Iterator<E> descendingIterator() {
        ListIterator<E> backwards = listIterator(size());
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                return backwards.hasPrevious();
            }

            @Override
            public E next() {
                return backwards.previous();
            }

            @Override
            public void remove() {
                backwards.remove();
            }
        };
    }

    @Override
    public Spliterator<E> spliterator() {
        return new ElementSpliterator<>(new LinkedSpliterator<>(this, nodes), elements, this);
    }

    @Override
    public @Nullable Object[] toArray() {
        return elements.trackAllReturned(nodes.copyInto(new @Nullable Object[size()]));
    }

    @Override
    @SuppressWarnings("unchecked")
    public <T extends @Nullable Object> T[] toArray(T[] a) {
        int size = size();
        T[] to = a.length < size ? Arrays.copyOf(a, size) : a;
        elements.trackAllReturned(nodes.copyInto(to));
        if (to.length > size) {
            to[size] = (T) null;
        }
        return to;
    }

    /** Notifies the change tracker of a change outside a scope. */
    void reportWrite(@Nullable UndoLog log) {
        if (log == null && mark < 0) { // A negative mark means watched.
            ChangeTracker.written(this);
        }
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

    // ---- the rest

    @Override
    public Object clone() {
        return new TrackedLinkedList<>(this);
    }

    private Object writeReplace() {
        if (WrappedObjects.isAsked()) { // Not a real serialization: the runtime is looking behind a JDK wrapper.
            return this;
        }
        return new LinkedList<>(this);
    }
}
