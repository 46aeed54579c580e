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
 *
 * <p>A {@code change} parameter is the undo entry that the caller has already logged. It is null outside of scopes and
 * in a rollback. A rollback skips an entry that is not {@code done}, so that flag is set before the report, which might
 * fail.
 */
final class ConcurrentNodes<E> extends SpliceSource {
    /** The elements. Other classes may read this deque, but must not change it. */
    final ConcurrentLinkedDeque<E> deque = new ConcurrentLinkedDeque<>();

    private final AtomicInteger changesInProgress = new AtomicInteger();
    private final Marked collection;

    ConcurrentNodes(Marked collection) {
        this.collection = collection;
    }

    /** Adds an element at one end, and marks the logged change, if any, as done. */
    void add(E element, boolean first, @Nullable Change change) {
        boolean counted = beginChange();
        if (first) {
            deque.addFirst(element);
        } else {
            deque.addLast(element);
        }
        if (change != null) {
            change.done = true;
        }
        reportLinkedSplice(first, !first, /* removed= */ 0, /* added= */ 1);
        endChange(counted);
    }

    /** Appends elements, and marks the logged change, if any, as done. */
    boolean addAll(Object[] added, @Nullable Change change) {
        boolean counted = beginChange();
        boolean any = deque.addAll(new ArrayArgument<E>(added));
        if (change != null) {
            change.done = any;
        }
        reportLinkedSplice(/* atHead= */ false, /* atTail= */ true, /* removed= */ 0, /* added= */ added.length);
        endChange(counted);
        return any;
    }

    /** Removes the first element, and notes it in the logged change, if any. */
    @Nullable
    E poll(@Nullable QueueRemovalUndo change) {
        boolean counted = beginChange();
        E polled = deque.pollFirst();
        if (polled != null) {
            if (change != null) {
                change.headRemoved(polled);
            }
            reportSplice(0, /* removed= */ 1, /* added= */ 0);
        }
        endChange(counted);
        return polled;
    }

    /** Removes the last occurrence of an object. */
    void removeLast(Object element) {
        boolean counted = beginChange();
        QueueAppendUndo.Same same = new QueueAppendUndo.Same(element, /* from= */ 0); // Matches by identity.
        if (deque.removeLastOccurrence(same)) {
            reportLinkedSplice(
                    /* atHead= */ false, /* atTail= */ same.skipped() == 0, /* removed= */ 1, /* added= */ 0);
        }
        endChange(counted);
    }

    /**
     * Removes the first occurrence of an object at or after an index, and records in {@code change} whether the object
     * was found.
     */
    boolean removeFirst(Object element, int from, Change change) {
        boolean counted = beginChange();
        QueueAppendUndo.Same same = new QueueAppendUndo.Same(element, from);
        change.done = deque.removeFirstOccurrence(same);
        if (change.done) {
            reportSplice(same.skipped(), /* removed= */ 1, /* added= */ 0);
        }
        endChange(counted);
        return change.done;
    }

    /** Makes a change at unknown indexes, and returns its result. */
    boolean change(Predicate<ConcurrentLinkedDeque<E>> change) {
        boolean counted = beginChange();
        try {
            return change.test(deque);
        } finally {
            reportChangeAtUnknownIndex();
            endChange(counted);
        }
    }

    /**
     * Returns whether a change is not reported yet. The store then compares the queue instead of using the recorder.
     */
    @Override
    boolean isChanging() {
        return changesInProgress.get() != 0;
    }

    private boolean beginChange() {
        boolean counted = collection.reknit$mark() != 0; // The mark is 0 if no durable object ever had the queue.
        if (counted) {
            changesInProgress.incrementAndGet();
        }
        return counted;
    }

    private void endChange(boolean counted) {
        if (counted) {
            changesInProgress.decrementAndGet();
        }
    }
}
