package dev.reknit.runtime.state.collections;

import dev.reknit.runtime.state.Marked;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Holds the elements of a {@link TrackedConcurrentLinkedQueue}, and reports the index of each change to a
 * {@link SpliceRecorder}, so that a store can save only the changed ranges. Thread-safe.
 *
 * <p>Between another thread's change and its report, the recorded indexes are wrong. To detect this interval, the
 * changes in progress are counted if the queue belongs to a durable object. A change that fails remains counted, since
 * it may not have been reported.
 */
final class ConcurrentNodes<E> extends SpliceSource {
    /** The elements. Other classes may read this deque, but must not change it. */
    final ConcurrentLinkedDeque<E> deque = new ConcurrentLinkedDeque<>();

    private final AtomicInteger changing = new AtomicInteger();
    private final Marked owner;

    ConcurrentNodes(Marked owner) {
        this.owner = owner;
    }

    /** Adds an element at one end, and marks the logged change, if any, as done. */
    void add(E element, boolean first, @Nullable Change change) {
        boolean counted = begin();
        if (first) {
            deque.addFirst(element);
        } else {
            deque.addLast(element);
        }
        if (change != null) {
            change.done = true;
        }
        splicedAtEnd(first, !first, 0, 1);
        end(counted);
    }

    /** Appends elements, and marks the logged change, if any, as done. */
    boolean addAll(Object[] added, @Nullable Change change) {
        boolean counted = begin();
        boolean any = deque.addAll(new HandedArray<E>(added));
        if (change != null) {
            change.done = any;
        }
        splicedAtEnd(false, true, 0, added.length);
        end(counted);
        return any;
    }

    /** Removes the first element, and notes it in the logged change, if any. */
    @Nullable
    E poll(@Nullable Taken change) {
        boolean counted = begin();
        E polled = deque.pollFirst();
        if (polled != null) {
            if (change != null) {
                change.first(polled);
            }
            spliced(0, 1, 0);
        }
        end(counted);
        return polled;
    }

    /** Removes the last occurrence of an object. */
    void removeLast(Object element) {
        boolean counted = begin();
        Offered.Same same = new Offered.Same(element, 0);
        if (deque.removeLastOccurrence(same)) {
            splicedAtEnd(false, same.passed() == 0, 1, 0);
        }
        end(counted);
    }

    /**
     * Removes the first occurrence of an object at or after an index, and records in {@code change} whether the object
     * was found.
     */
    boolean removeFirst(Object element, int from, Change change) {
        boolean counted = begin();
        Offered.Same same = new Offered.Same(element, from);
        change.done = deque.removeFirstOccurrence(same);
        if (change.done) {
            spliced(same.passed(), 1, 0);
        }
        end(counted);
        return change.done;
    }

    /** Makes a change at unknown indexes, and returns its result. */
    boolean change(Predicate<ConcurrentLinkedDeque<E>> change) {
        boolean counted = begin();
        try {
            return change.test(deque);
        } finally {
            changedAnywhere();
            end(counted);
        }
    }

    @Override
    boolean isChanging() {
        return changing.get() != 0;
    }

    private boolean begin() {
        boolean counted = owner.reknit$mark() != 0;
        if (counted) {
            changing.incrementAndGet();
        }
        return counted;
    }

    private void end(boolean counted) {
        if (counted) {
            changing.decrementAndGet();
        }
    }
}
