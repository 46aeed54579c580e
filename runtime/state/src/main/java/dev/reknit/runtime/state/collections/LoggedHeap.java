package dev.reknit.runtime.state.collections;

import dev.reknit.runtime.state.ChangeTracker;
import dev.reknit.runtime.state.Marked;
import dev.reknit.runtime.state.NewObjects;
import dev.reknit.runtime.state.Undo;
import dev.reknit.runtime.state.UndoLog;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.ConcurrentModificationException;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A binary heap in an array: element {@code i} is not greater than elements {@code 2i + 1} and {@code 2i + 2}. The
 * steps match those of {@code java.util.PriorityQueue}, so that the same calls produce the same array, even if a
 * comparison throws. Before a slot is written, its old element and the size are logged. Each change is also reported as
 * a {@linkplain SpliceSource splice}, so that a store can save only the changed slots.
 */
final class LoggedHeap<E> extends SpliceSource {
    private static final Undo SLOT_UNDO = new SlotUndo();
    private static final Undo ALL = new AllUndo();

    private final Marked collection;
    private final @Nullable Comparator<? super E> comparator;
    private @Nullable Object[] array;
    private int size;
    private int modCount;

    /**
     * Wraps an array that is already in heap order.
     *
     * @param collection the queue whose contents it holds
     */
    LoggedHeap(Marked collection, @Nullable Comparator<? super E> comparator, @Nullable Object[] array, int size) {
        this.collection = collection;
        this.comparator = comparator;
        this.array = array;
        this.size = size;
    }

    @Nullable
    Comparator<? super E> comparator() {
        return comparator;
    }

    int size() {
        return size;
    }

    int modCount() {
        return modCount;
    }

    @SuppressWarnings("unchecked")
    E get(int index) {
        return (E) Objects.requireNonNull(array[index]);
    }

    @Nullable
    Object[] toArray() {
        return Arrays.copyOf(array, size);
    }

    int indexOf(@Nullable Object o) {
        for (int i = 0; o != null && i < size; i++) {
            if (o.equals(array[i])) {
                return i;
            }
        }
        return -1;
    }

    // ---- changes

    void offer(E element) {
        UndoLog _ = UndoLog.current(collection); // A forbidden change must not replace the array.
        modCount++;
        int index = size;
        if (index == array.length) {
            int growth = index < 64 ? index + 2 : index >> 1; // As in PriorityQueue.
            array = Arrays.copyOf(array, index + growth);
        }
        try {
            siftUp(index, element);
            size = index + 1;
            reportSplice(index, /* removed= */ 0, /* added= */ 1);
        } finally {
            reportWrite(); // A comparison may have thrown half-way.
        }
    }

    void poll() {
        E moved = removeLast();
        try {
            if (size > 0) {
                siftDown(0, moved);
            }
        } finally {
            reportWrite();
        }
    }

    /** Removes an element. Returns the last element if it has moved to a position before the index; otherwise null. */
    @Nullable
    E removeAt(int index) {
        try {
            return removeAndSift(index);
        } finally {
            reportWrite();
        }
    }

    private @Nullable E removeAndSift(int index) {
        E moved = removeLast();
        if (index == size) {
            return null; // The removed element was the last one.
        }
        siftDown(index, moved);
        if (array[index] != moved) {
            return null; // It has moved down.
        }
        siftUp(index, moved);
        return array[index] == moved ? null : moved;
    }

    /** Shortens the heap, and returns its former last element, with which the caller fills the gap. */
    private E removeLast() {
        int last = size - 1;
        E element = get(last);
        setSlot(last, null);
        modCount++;
        size = last;
        reportSplice(last, /* removed= */ 1, /* added= */ 0);
        return element;
    }

    void removeIdentical(E element) {
        for (int i = 0; i < size; i++) {
            if (array[i] == element) {
                removeAt(i);
                return;
            }
        }
    }

    void clear() {
        saveAll();
        modCount++;
        Arrays.fill(array, 0, size, null);
        size = 0;
        reportChangeAtUnknownIndex();
        reportWrite();
    }

    boolean removeIf(Predicate<? super E> filter) {
        int expected = ++modCount;
        BitSet removed = new BitSet();
        int end = size;
        for (int i = 0; i < end; i++) {
            if (filter.test(get(i))) {
                removed.set(i);
            }
        }
        if (expected != modCount) {
            throw new ConcurrentModificationException();
        }
        if (removed.isEmpty()) {
            return false;
        }
        saveAll();
        int to = 0;
        for (int i = 0; i < end; i++) {
            if (!removed.get(i)) {
                array[to++] = array[i];
            }
        }
        Arrays.fill(array, to, end, null);
        size = to;
        reportChangeAtUnknownIndex();
        try {
            for (int i = (to >> 1) - 1; i >= 0; i--) { // Restores the heap order, from the last parent up.
                siftDown(i, get(i));
            }
        } finally {
            reportWrite();
        }
        return true;
    }

    private void siftUp(int from, E element) {
        if (comparator == null && !(element instanceof Comparable)) {
            // Reject a non-comparable element even if it is the first one, which is not compared with anything.
            throw new ClassCastException(element.getClass().getName() + " is not Comparable");
        }
        int index = from;
        while (index > 0) {
            int parent = (index - 1) >>> 1;
            if (compare(element, get(parent)) >= 0) {
                break;
            }
            setSlot(index, array[parent]);
            index = parent;
        }
        setSlot(index, element);
    }

    private void siftDown(int from, E element) {
        int index = from;
        while (index < size >>> 1) {
            int child = 2 * index + 1;
            int right = child + 1;
            if (right < size && compare(get(child), get(right)) > 0) {
                child = right;
            }
            if (compare(element, get(child)) <= 0) {
                break;
            }
            setSlot(index, array[child]);
            index = child;
        }
        setSlot(index, element);
    }

    @SuppressWarnings("unchecked")
    private int compare(E one, E other) {
        return comparator != null ? comparator.compare(one, other) : ((Comparable<? super E>) one).compareTo(other);
    }

    // ---- logging and rollback

    private void setSlot(int index, @Nullable Object element) {
        UndoLog log = UndoLog.current(collection);
        if (log != null && NewObjects.logs(collection, log)) {
            log.beginEntry(2, 2); // Two references and two numbers.
            log.put(this);
            log.put(array[index]);
            log.put((long) index);
            log.put((long) size);
            log.endEntry(SLOT_UNDO);
        }
        array[index] = element;
        if (index < size) { // An appended slot is reported by offer.
            reportSplice(index, /* removed= */ 1, /* added= */ 1);
        }
    }

    private void saveAll() {
        UndoLog log = UndoLog.current(collection);
        if (log != null && size > 0 && NewObjects.logs(collection, log)) {
            log.beginEntry(2, 0); // Two references and no numbers.
            log.put(this);
            log.put(toArray());
            log.endEntry(ALL);
        }
    }

    /** Notifies the change tracker of a completed change outside a scope. */
    private void reportWrite() {
        if (collection.reknit$mark() < 0 && UndoLog.current() == null) { // A negative mark means watched.
            ChangeTracker.written(collection);
        }
    }

    /**
     * Restores a slot, and the size from before it was written. Reports up to two splices: the slot that the heap gains
     * or loses at its end, and the restored slot if it is within both sizes.
     */
    private void undoSlot(int index, @Nullable Object element, int oldSize) {
        modCount++;
        array[index] = element;
        int kept = Math.min(size, oldSize);
        int removed = size - kept;
        size = oldSize;
        reportSplice(kept, removed, oldSize - kept);
        if (index < kept) {
            reportSplice(index, /* removed= */ 1, /* added= */ 1);
        }
    }

    private void undoAll(@Nullable Object[] all) {
        modCount++;
        System.arraycopy(all, 0, array, 0, all.length);
        size = all.length;
        reportChangeAtUnknownIndex();
    }

    private static final class SlotUndo extends CollectionUndo {
        @Override
        protected void undo(UndoLog log) {
            int size = (int) log.takeNumber();
            int index = (int) log.takeNumber();
            Object element = log.takeReference();
            ((LoggedHeap<?>) Objects.requireNonNull(log.takeReference())).undoSlot(index, element, size);
        }

        /** Returns the changed collection, given the undo entry's first and last reference; this if unknown. */
        @Override
        protected Object changed(@Nullable Object first, @Nullable Object last) {
            return first instanceof LoggedHeap<?> heap ? heap.collection : this;
        }

        @Override
        public String toString() {
            return "an element of a PriorityQueue";
        }
    }

    private static final class AllUndo extends CollectionUndo {
        @Override
        protected void undo(UndoLog log) {
            @Nullable Object[] all = (@Nullable Object[]) Objects.requireNonNull(log.takeReference());
            ((LoggedHeap<?>) Objects.requireNonNull(log.takeReference())).undoAll(all);
        }

        /** Returns the changed collection, given the undo entry's first and last reference; this if unknown. */
        @Override
        protected Object changed(@Nullable Object first, @Nullable Object last) {
            return first instanceof LoggedHeap<?> heap ? heap.collection : this;
        }

        @Override
        public String toString() {
            return "the elements of a PriorityQueue";
        }
    }
}
