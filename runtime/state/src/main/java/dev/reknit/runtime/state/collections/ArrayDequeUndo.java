package dev.reknit.runtime.state.collections;

import dev.reknit.runtime.state.NewObjects;
import dev.reknit.runtime.state.Undo;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.state.UseLog;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Objects;

/**
 * The undo entries of a {@link TrackedArrayDeque}. Each is logged before its change, which may then fail, so the old
 * size shows whether an insertion or removal took place. Values are taken from the log in reverse order of writing.
 */
final class ArrayDequeUndo {
    static final Undo ADDED = new AddedUndo();
    static final Undo REMOVED = new RemovedUndo();
    static final Undo ALL = new AllUndo();

    private ArrayDequeUndo() {}

    private static final class AddedUndo extends IndexedUndo {
        @Override
        protected void undo(UndoLog log) {
            boolean first = log.takeNumber() != 0;
            int oldSize = (int) log.takeNumber();
            ArrayDeque<?> deque = (ArrayDeque<?>) Objects.requireNonNull(log.takeReference());
            if (deque.size() > oldSize + 1
                    && !NewObjects.isTemporary((TrackedArrayDeque<?>) deque, log)
                    && UseLog.keepsOverwritten(deque, log)) {
                return;
            }
            if (deque.size() > oldSize) {
                Object added = first ? deque.pollFirst() : deque.pollLast();
                Objects.requireNonNull(added);
            }
        }

        @Override
        protected boolean isReverted(UndoLog log, boolean isOldest, boolean isNewest) {
            log.takeNumber(); // The end of the deque.
            boolean wasEmpty = log.takeNumber() == 0;
            ArrayDeque<?> deque = (ArrayDeque<?>) Objects.requireNonNull(log.takeReference());
            return deque.isEmpty() && (!isOldest || wasEmpty) && !isNewest;
        }

        @Override
        public String toString() {
            return "an element added to an ArrayDeque";
        }
    }

    private static final class RemovedUndo extends IndexedUndo {
        @Override
        @SuppressWarnings("unchecked")
        protected void undo(UndoLog log) {
            int index = (int) log.takeNumber();
            int oldSize = (int) log.takeNumber();
            Object element = Objects.requireNonNull(log.takeReference());
            ArrayDeque<Object> deque = (ArrayDeque<Object>) Objects.requireNonNull(log.takeReference());
            if (deque.size() < oldSize) {
                insertAt(deque, element, index);
            }
        }

        @Override
        protected boolean isReverted(UndoLog log, boolean isOldest, boolean isNewest) {
            log.takeNumber(); // The index, which follows the old size.
            return !isOldest && (!isNewest || log.takeNumber() == 1);
        }

        /** Inserts an element by removing those between it and the nearer end, and adding them back. */
        private static void insertAt(ArrayDeque<Object> deque, Object element, int index) {
            int behind = deque.size() - index;
            if (index < behind) {
                Object[] before = new Object[index];
                Arrays.setAll(before, i -> deque.removeFirst());
                deque.addFirst(element);
                for (int i = index - 1; i >= 0; i--) {
                    deque.addFirst(before[i]);
                }
            } else {
                Object[] after = new Object[behind];
                Arrays.setAll(after, i -> deque.removeLast());
                deque.addLast(element);
                for (int i = behind - 1; i >= 0; i--) {
                    deque.addLast(after[i]);
                }
            }
        }

        @Override
        public String toString() {
            return "an element removed from an ArrayDeque";
        }
    }

    private static final class AllUndo extends CollectionUndo {
        @Override
        @SuppressWarnings("unchecked")
        protected void undo(UndoLog log) {
            Object[] all = (Object[]) Objects.requireNonNull(log.takeReference());
            ArrayDeque<Object> deque = (ArrayDeque<Object>) Objects.requireNonNull(log.takeReference());
            deque.clear();
            for (Object each : all) {
                deque.addLast(each);
            }
        }

        @Override
        protected boolean isReverted(UndoLog log, boolean isOldest, boolean isNewest) {
            Object[] before = (Object[]) Objects.requireNonNull(log.takeReference());
            return !isOldest || holds((ArrayDeque<?>) Objects.requireNonNull(log.takeReference()), before);
        }

        @Override
        public String toString() {
            return "the elements of an ArrayDeque";
        }
    }
}
