package dev.reknit.runtime.state.collections;

import org.jspecify.annotations.Nullable;

/** The undo entry for elements that were appended to a concurrent queue. */
final class QueueAppendUndo extends Change {
    private final ConcurrentNodes<?> queue;
    private final Object[] added;

    QueueAppendUndo(ConcurrentNodes<?> queue, Object[] added) {
        this.queue = queue;
        this.added = added;
    }

    @Override
    void rollBack() {
        for (int i = added.length - 1; i >= 0; i--) {
            queue.removeLast(added[i]);
        }
    }

    /**
     * A search key that matches one object by identity, but not among the first {@code from} elements. A deque calls
     * {@code equals} once for each element that it visits, so counting the calls gives the position.
     */
    static final class Same {
        private final Object object;
        private final int from;
        private int comparisons;

        Same(Object object, int from) {
            this.object = object;
            this.from = from;
        }

        /** Returns how many elements came before the one that was found. */
        int skipped() {
            return comparisons - 1;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return comparisons++ >= from && other == object;
        }

        @Override
        public int hashCode() {
            return System.identityHashCode(object);
        }
    }
}
