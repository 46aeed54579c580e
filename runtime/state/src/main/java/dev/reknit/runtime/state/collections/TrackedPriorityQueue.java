package dev.reknit.runtime.state.collections;

import dev.reknit.runtime.state.Marked;
import dev.reknit.runtime.state.NewObjects;
import dev.reknit.runtime.state.ScopeSlot;
import dev.reknit.runtime.state.TrackedCollection;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.state.wrappers.WrappedObjects;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.ConcurrentModificationException;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.SortedSet;
import java.util.Spliterator;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * A {@link PriorityQueue} that logs its changes. The superclass's heap is inaccessible, and adding a polled element
 * back would produce a different heap. So this class has its own {@link LoggedHeap}, which takes the same steps in the
 * same order, and logs each write.
 *
 * <p>{@code PriorityQueue.spliterator()} is final, and reads the superclass's heap. Streams of this class use its own
 * heap, and woven code calls {@link #spliterator(PriorityQueue)}. Unwoven code that calls the final method gets one
 * placeholder element, whose class name explains the problem.
 *
 * @hidden Linkage for woven code; not part of the API.
 */
public final class TrackedPriorityQueue<E> extends PriorityQueue<E> implements TrackedCollection, Marked {
    private static final long serialVersionUID = 1;

    private transient volatile long mark;
    private final transient long creation = NewObjects.now();

    /** See {@link ViewAccess#setLabel}. */
    transient @Nullable Object label;

    {
        long initialMark = UndoLog.initialMark(); // The initial mark; 0 unless created in a call on a durable object.
        if (initialMark != 0) {
            mark = initialMark;
        }
    }

    private static final int DEFAULT_CAPACITY = 11; // As in PriorityQueue.

    /** Tracks returned elements that cannot log their own changes, such as dates, by copying or reporting them. */
    private final transient Elements elements = new Elements(this);

    private final transient LoggedHeap<E> heap;

    /** The placeholder in the superclass's heap. */
    private static final class SpliteratorOfTrackedPriorityQueueIsFinalUseStream {}

    /** Creates an empty queue in natural order. */
    public TrackedPriorityQueue() {
        this(DEFAULT_CAPACITY, null);
    }

    /** Creates an empty queue in natural order with room for some elements. */
    public TrackedPriorityQueue(int initialCapacity) {
        this(initialCapacity, null);
    }

    /** Creates an empty queue. */
    public TrackedPriorityQueue(@Nullable Comparator<? super E> comparator) {
        this(DEFAULT_CAPACITY, comparator);
    }

    /** Creates an empty queue with room for some elements. */
    public TrackedPriorityQueue(int initialCapacity, @Nullable Comparator<? super E> comparator) {
        this(comparator, new @Nullable Object[checkedCapacity(initialCapacity)], 0);
    }

    /** Creates a queue of the elements of a collection, in its order if it has one. */
    public TrackedPriorityQueue(Collection<? extends E> c) {
        this(new Filled<>(new PriorityQueue<E>(c)));
    }

    /** Creates a queue of the elements of another. */
    public TrackedPriorityQueue(PriorityQueue<? extends E> c) {
        this(new Filled<>(new PriorityQueue<E>(c)));
    }

    /** Creates a queue of the elements of a set. */
    public TrackedPriorityQueue(SortedSet<? extends E> c) {
        this(new Filled<>(new PriorityQueue<E>(c)));
    }

    /** A JDK queue that has put the elements in heap order. The wrapper selects the private constructor. */
    private record Filled<E>(PriorityQueue<E> queue) {}

    private TrackedPriorityQueue(Filled<E> from) {
        this(
                from.queue().comparator(),
                Arrays.copyOf(from.queue().toArray(), from.queue().size() + 1),
                from.queue().size());
    }

    @SuppressWarnings("unchecked")
    private TrackedPriorityQueue(@Nullable Comparator<? super E> comparator, @Nullable Object[] array, int size) {
        super(1, (one, other) -> 0); // Accepts the placeholder, which is not comparable.
        heap = new LoggedHeap<>(this, comparator, array, size);
        for (int i = 0; i < size && !elements.mayHoldUntracked(); i++) {
            elements.noteAdded(array[i]);
        }
        super.offer((E) new SpliteratorOfTrackedPriorityQueueIsFinalUseStream());
    }

    private static int checkedCapacity(int initial) {
        if (initial < 1) {
            throw new IllegalArgumentException();
        }
        return initial;
    }

    // ---- reading

    @Override
    @SuppressWarnings("NullAway") // The superclass is not annotated; null is the natural order.
    public Comparator<? super E> comparator() {
        return heap.comparator();
    }

    @Override
    public int size() {
        ScopeSlot.beforeRead(this);
        return heap.size();
    }

    @Override
    public @Nullable E peek() {
        ScopeSlot.beforeRead(this);
        return heap.size() == 0 ? null : elements.trackReturned(heap.get(0));
    }

    @Override
    public boolean contains(@Nullable Object o) {
        ScopeSlot.beforeRead(this);
        return heap.indexOf(o) >= 0;
    }

    @Override
    public @Nullable Object[] toArray() {
        ScopeSlot.beforeRead(this);
        return elements.trackAllReturned(heap.toArray());
    }

    @Override
    @SuppressWarnings("unchecked")
    public <T extends @Nullable Object> T[] toArray(T[] a) {
        @Nullable Object[] all = toArray();
        if (a.length < all.length) {
            return (T[]) Arrays.copyOf(all, all.length, a.getClass());
        }
        System.arraycopy(all, 0, a, 0, all.length);
        if (a.length > all.length) {
            a[all.length] = (T) null;
        }
        return a;
    }

    @Override
    public void forEach(Consumer<? super E> action) {
        Objects.requireNonNull(action);
        spliterator(this).forEachRemaining(action);
    }

    @Override
    public Stream<E> stream() {
        return StreamSupport.stream(spliterator(this), false);
    }

    @Override
    public Stream<E> parallelStream() {
        return StreamSupport.stream(spliterator(this), true);
    }

    /**
     * Returns the spliterator of a queue. Woven code calls this method instead of {@code PriorityQueue.spliterator()},
     * which is final.
     */
    public static <E> Spliterator<E> spliterator(PriorityQueue<E> queue) {
        if (queue instanceof TrackedPriorityQueue<E> tracked) {
            return new ElementSpliterator<>(new HeapSpliterator<>(tracked.heap), tracked.elements, tracked);
        }
        return queue.spliterator();
    }

    @Override
    public Iterator<E> iterator() {
        ScopeSlot.beforeRead(this);
        return new Cursor();
    }

    // ---- changes

    @Override
    public boolean add(E e) {
        return offer(e);
    }

    @Override
    public boolean offer(E e) {
        Objects.requireNonNull(e);
        elements.noteAdded(e);
        heap.offer(e);
        return true;
    }

    @Override
    public @Nullable E poll() {
        ScopeSlot.beforeRead(this);
        if (heap.size() == 0) {
            return null;
        }
        E first = elements.trackReturned(heap.get(0));
        heap.poll();
        return first;
    }

    @Override
    public boolean remove(@Nullable Object o) {
        ScopeSlot.beforeRead(this);
        int index = heap.indexOf(o);
        if (index >= 0) {
            elements.trackReturned(heap.get(index));
            heap.removeAt(index);
        }
        return index >= 0;
    }

    @Override
    public void clear() {
        trackAllElements();
        heap.clear();
    }

    @Override
    public boolean removeIf(Predicate<? super E> filter) {
        Objects.requireNonNull(filter);
        trackAllElements();
        return heap.removeIf(filter);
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

    /** Copies or reports all untracked elements, before application code gets access to them. */
    private void trackAllElements() {
        if (elements.mayHoldUntracked()) {
            elements.trackAllReturned(heap.toArray());
        }
    }

    LoggedHeap<E> heap() {
        return heap;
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
        PriorityQueue<E> plain = new PriorityQueue<>(Math.max(1, size()), comparator());
        for (int i = 0; i < size(); i++) {
            plain.offer(heap.get(i));
        }
        return plain;
    }

    /** Iterates over the heap array. Elements that a removal has moved before the cursor are returned at the end. */
    private final class Cursor implements Iterator<E> {
        private int next;

        /** The index of the element that was returned last; -1 if it was removed, or did not come from the array. */
        private int last = -1;

        /** The unvisited elements that have moved before the cursor; null until there is one. */
        private @Nullable ArrayDeque<E> moved;

        /** The element that was returned last, if it came from {@code moved} and was not removed. */
        private @Nullable E lastMoved;

        private int expectedModCount = heap.modCount();

        @Override
        public boolean hasNext() {
            elements.beforeRead();
            return next < heap.size() || (moved != null && !moved.isEmpty());
        }

        @Override
        public E next() {
            elements.beforeRead();
            checkForComodification();
            if (next < heap.size()) {
                last = next++;
                return elements.trackReturned(heap.get(last));
            }
            if (moved != null) {
                last = -1;
                E element = moved.poll();
                lastMoved = element;
                if (element != null) {
                    return elements.trackReturned(element);
                }
            }
            throw new NoSuchElementException();
        }

        @Override
        public void remove() {
            checkForComodification();
            if (last >= 0) {
                removeAt(last);
                last = -1;
            } else if (lastMoved != null) {
                heap.removeIdentical(lastMoved);
                lastMoved = null;
            } else {
                throw new IllegalStateException();
            }
            expectedModCount = heap.modCount();
        }

        private void removeAt(int index) {
            E element = heap.removeAt(index); // An unvisited element that has moved before the cursor, or null.
            if (element == null) {
                next--;
            } else {
                if (moved == null) {
                    moved = new ArrayDeque<>();
                }
                moved.add(element);
            }
        }

        private void checkForComodification() {
            if (expectedModCount != heap.modCount()) {
                throw new ConcurrentModificationException();
            }
        }
    }
}
