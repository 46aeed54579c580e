package dev.reknit.runtime.state.collections;

import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/** The undo entry for an element that was removed from a concurrent queue, with its position. */
final class Taken extends Change {
    private final ConcurrentNodes<Object> queue;
    private @Nullable Object element;
    private int place;

    @SuppressWarnings("unchecked")
    Taken(ConcurrentNodes<?> queue) {
        this.queue = (ConcurrentNodes<Object>) queue;
    }

    /** Records that the head was removed. */
    void first(Object polled) {
        element = polled;
        done = true;
    }

    /** Removes an element that was seen at the given index. Returns false if another thread has removed it. */
    boolean take(Object seen, int behind) {
        element = seen;
        place = behind;
        return queue.removeFirst(seen, behind, this) || queue.removeFirst(seen, 0, this);
    }

    @Override
    void rollBack() {
        ArrayDeque<Object> before = new ArrayDeque<>(place);
        for (int i = 0; i < place; i++) {
            Object each = queue.poll(null);
            if (each != null) {
                before.addFirst(each);
            }
        }
        if (element != null) {
            before.addFirst(element);
        }
        before.forEach(each -> queue.add(each, true, null));
    }
}
