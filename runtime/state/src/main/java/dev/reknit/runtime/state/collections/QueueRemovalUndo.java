package dev.reknit.runtime.state.collections;

import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/** The undo entry for an element that was removed from a concurrent queue, with its position. */
final class QueueRemovalUndo extends Change {
    private final ConcurrentNodes<Object> queue;
    private @Nullable Object element;
    private int index;

    @SuppressWarnings("unchecked")
    QueueRemovalUndo(ConcurrentNodes<?> queue) {
        this.queue = (ConcurrentNodes<Object>) queue;
    }

    /** Records that the head was removed. */
    void headRemoved(Object polled) {
        element = polled;
        done = true;
    }

    /** Removes an element that was seen at the given index. Returns false if another thread has removed it. */
    boolean take(Object seen, int seenAt) {
        element = seen;
        index = seenAt;
        // If other threads have moved the element forward meanwhile, search again from the head.
        return queue.removeFirst(seen, seenAt, this) || queue.removeFirst(seen, 0, this);
    }

    /** Polls the elements before the index, and pushes them back with this one: a deque inserts only at its ends. */
    @Override
    void rollBack() {
        ArrayDeque<Object> prefix = new ArrayDeque<>(index);
        for (int i = 0; i < index; i++) {
            Object each = queue.poll(/* change= */ null);
            if (each != null) {
                prefix.addFirst(each);
            }
        }
        if (element != null) {
            prefix.addFirst(element);
        }
        prefix.forEach(each -> queue.add(each, /* first= */ true, /* change= */ null));
    }
}
