package dev.reknit.runtime.state.collections;

import dev.reknit.runtime.state.ChangeTracker;
import dev.reknit.runtime.state.Marked;
import dev.reknit.runtime.state.NewObjects;
import dev.reknit.runtime.state.ScopeSlot;
import dev.reknit.runtime.state.TrackedCollection;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.state.wrappers.WrappedObjects;
import java.util.Collection;
import java.util.Iterator;
import java.util.Objects;
import java.util.Spliterator;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A {@link ConcurrentLinkedQueue} that logs its changes. A rollback returns a polled element to the front, which the
 * superclass cannot do. So the elements are held in a {@link ConcurrentLinkedDeque}, which has the same guarantees, and
 * the superclass's nodes are unused.
 *
 * <p>A rollback undoes only this thread's changes: an offered element is removed, unless another thread has polled it;
 * a polled element returns to the front; an element that was removed from the middle returns to the same index.
 *
 * <p>Within a scope, a mutator first logs a {@link QueueAppendUndo} or {@link QueueRemovalUndo} entry, which
 * {@code nodes} marks as done once the change has succeeded. Bulk removals then go element by element, so that each has
 * its index. Outside of scopes, nothing is logged, and the change tracker is notified after the change.
 *
 * @hidden Linkage for woven code; not part of the API.
 */
public final class TrackedConcurrentLinkedQueue<E> extends ConcurrentLinkedQueue<E>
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

    /** Makes all changes to the deque, which this class only reads. */
    private final transient ConcurrentNodes<E> nodes = new ConcurrentNodes<>(this);

    private final transient ConcurrentLinkedDeque<E> deque = nodes.deque;

    /** Creates an empty queue. */
    public TrackedConcurrentLinkedQueue() {}

    /** Creates a queue of the elements of a collection. */
    public TrackedConcurrentLinkedQueue(Collection<? extends E> c) {
        addAll(c);
    }

    ConcurrentNodes<E> nodes() {
        return nodes;
    }

    // ---- reading

    @Override
    public boolean isEmpty() {
        ScopeSlot.beforeRead(this);
        return deque.isEmpty();
    }

    @Override
    public int size() {
        ScopeSlot.beforeRead(this);
        return deque.size();
    }

    @Override
    public boolean contains(@Nullable Object o) {
        ScopeSlot.beforeRead(this);
        return o != null && deque.contains(o);
    }

    @Override
    public @Nullable E peek() {
        ScopeSlot.beforeRead(this);
        return elements.<@Nullable E>trackReturned(deque.peekFirst());
    }

    @Override
    public Object[] toArray() {
        ScopeSlot.beforeRead(this);
        return elements.trackAllReturned(deque.toArray());
    }

    @Override
    public <T extends @Nullable Object> T[] toArray(T[] a) {
        ScopeSlot.beforeRead(this);
        T[] all = deque.toArray(a);
        elements.trackAllReturned(all);
        return all;
    }

    @Override
    public String toString() {
        ScopeSlot.beforeRead(this);
        return deque.toString();
    }

    @Override
    public void forEach(Consumer<? super E> action) {
        ScopeSlot.beforeRead(this);
        Objects.requireNonNull(action);
        deque.forEach(element -> action.accept(elements.trackReturned(element)));
    }

    @Override
    public Spliterator<E> spliterator() {
        ScopeSlot.beforeRead(this);
        return new ElementSpliterator<>(deque.spliterator(), elements, this);
    }

    @Override
    public Iterator<E> iterator() {
        ScopeSlot.beforeRead(this);
        Iterator<E> dequeIterator = deque.iterator();
        return new Iterator<>() {
            private @Nullable E last;
            private int index = -1;

            @Override
            public boolean hasNext() {
                elements.beforeRead();
                return dequeIterator.hasNext();
            }

            @Override
            public E next() {
                elements.beforeRead();
                E next = elements.trackReturned(dequeIterator.next());
                last = next;
                index++;
                return next;
            }

            @Override
            public void remove() {
                E removed = last;
                if (removed == null) {
                    throw new IllegalStateException();
                }
                last = null;
                UndoLog log = UndoLog.current(TrackedConcurrentLinkedQueue.this);
                if (log == null) {
                    // change() only records that the deque changes; the iterator already refers to it.
                    nodes.change(_ -> {
                        dequeIterator.remove();
                        return true;
                    });
                    reportWrite();
                } else {
                    Change.logged(TrackedConcurrentLinkedQueue.this, new QueueRemovalUndo(nodes), log)
                            .take(removed, index);
                }
                index--;
            }
        };
    }

    // ---- adding

    @Override
    public boolean add(E e) {
        return offer(e);
    }

    @Override
    public boolean offer(E e) {
        Objects.requireNonNull(e);
        elements.noteAdded(e);
        UndoLog log = UndoLog.current(this);
        if (log == null) {
            nodes.add(e, /* first= */ false, /* change= */ null);
            reportWrite();
            return true;
        }
        QueueAppendUndo change = Change.logged(this, new QueueAppendUndo(nodes, new Object[] {e}), log);
        nodes.add(e, /* first= */ false, change);
        return true;
    }

    @Override
    public boolean addAll(Collection<? extends E> c) {
        if (c == this) {
            throw new IllegalArgumentException();
        }
        Object[] added = c.toArray();
        for (Object each : added) {
            Objects.requireNonNull(each);
        }
        elements.noteAdded(added);
        UndoLog log = UndoLog.current(this);
        if (log == null) {
            boolean any = nodes.addAll(added, /* change= */ null);
            reportWrite();
            return any;
        }
        QueueAppendUndo change = Change.logged(this, new QueueAppendUndo(nodes, added), log);
        return nodes.addAll(added, change);
    }

    // ---- removing

    @Override
    public @Nullable E poll() {
        // The change tracker of a durable object must be notified of the head while that is still in the queue; peek()
        // does so. Other queues do not peek, since that copies the head: if another thread then polled it first, a
        // rollback would undo that thread's changes to it.
        boolean mayBeInDurableObject = mark != 0;
        E trackedHead = mayBeInDurableObject ? peek() : null;
        E polled = removeHead();
        return polled == null || polled == trackedHead ? polled : elements.trackReturned(polled);
    }

    private @Nullable E removeHead() {
        UndoLog log = UndoLog.current(this);
        if (log == null) {
            E polled = nodes.poll(/* change= */ null);
            if (polled != null) {
                reportWrite();
            }
            return polled;
        }
        QueueRemovalUndo change = Change.logged(this, new QueueRemovalUndo(nodes), log);
        return nodes.poll(change);
    }

    @Override
    public boolean remove(@Nullable Object o) {
        UndoLog log = UndoLog.current(this);
        if (o == null) {
            return false;
        }
        if (log == null) {
            boolean removed = nodes.change(all -> all.removeFirstOccurrence(o));
            if (removed) {
                reportWrite();
            }
            return removed;
        }
        // take() fails if another thread has taken the element meanwhile. The next element then has the same index.
        int index = 0;
        for (E each : this) {
            if (!o.equals(each)) {
                index++;
            } else {
                QueueRemovalUndo change = Change.logged(this, new QueueRemovalUndo(nodes), log);
                boolean isTaken = change.take(each, index);
                if (isTaken) {
                    return true;
                }
            }
        }
        return false;
    }

    @Override
    public boolean removeIf(Predicate<? super E> filter) {
        Objects.requireNonNull(filter);
        if (UndoLog.current(this) == null) {
            try {
                return nodes.change(all -> all.removeIf(filter));
            } finally {
                reportWrite(); // the filter may have thrown half-way
            }
        }
        boolean any = false;
        for (Iterator<E> each = iterator(); each.hasNext(); ) {
            if (filter.test(each.next())) {
                each.remove();
                any = true;
            }
        }
        return any;
    }

    @Override
    public boolean removeAll(Collection<?> c) {
        Objects.requireNonNull(c);
        return removeIf(c::contains);
    }

    @Override
    public boolean retainAll(Collection<?> c) {
        Objects.requireNonNull(c);
        return removeIf(element -> !c.contains(element));
    }

    @Override
    public void clear() {
        removeIf(element -> true);
    }

    /** Notifies the change tracker after a change outside a scope. */
    private void reportWrite() {
        if (mark < 0) { // A negative mark means watched.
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

    private Object writeReplace() {
        if (WrappedObjects.isAsked()) { // Not a real serialization: the runtime is looking behind a JDK wrapper.
            return this;
        }
        return new ConcurrentLinkedQueue<>(this);
    }
}
