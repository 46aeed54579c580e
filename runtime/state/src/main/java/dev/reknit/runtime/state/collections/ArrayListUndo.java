package dev.reknit.runtime.state.collections;

import dev.reknit.runtime.state.NewObjects;
import dev.reknit.runtime.state.Undo;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.state.UseLog;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The undo entries of a {@link TrackedArrayList}. Each is logged before its change, which may then fail, so the old
 * size shows whether an insertion or removal took place. Values are taken from the log in reverse order of writing.
 */
final class ArrayListUndo {
    static final Undo SET = new SetUndo();
    static final Undo REMOVED = new RemovedUndo();
    static final Undo SPLICED = new SplicedUndo();

    /** The insertion of a single element, after which a longer list shows the write of another thread. */
    static final Undo ADDED = new SplicedUndo();

    private ArrayListUndo() {}

    private static final class SetUndo extends IndexedUndo {
        @Override
        protected boolean hasCurrentValue() {
            return true;
        }

        @Override
        protected long turn(@Nullable Object first, @Nullable Object last) {
            return ((TrackedArrayList<?>) Objects.requireNonNull(first)).elements().turn;
        }

        @Override
        protected @Nullable Object currentValue(UndoLog log) {
            int index = (int) log.takeNumber();
            Object old = log.takeReference();
            TrackedArrayList<?> list = (TrackedArrayList<?>) Objects.requireNonNull(log.takeReference());
            return replaced(old, /* isPresent= */ true, list.stored(index));
        }

        @Override
        protected @Nullable Undo repeatsAs() {
            return this;
        }

        @Override
        protected @Nullable Object location(UndoLog log) {
            return log.takeNumber();
        }

        @Override
        @SuppressWarnings("unchecked")
        protected void undo(UndoLog log) {
            int index = (int) log.takeNumber();
            Object old = log.takeReference();
            ((List<@Nullable Object>) Objects.requireNonNull(log.takeReference())).set(index, old);
        }

        @Override
        public String toString() {
            return "an element of an ArrayList";
        }
    }

    private static final class RemovedUndo extends IndexedUndo {
        @Override
        @SuppressWarnings("unchecked")
        protected void undo(UndoLog log) {
            int oldSize = (int) log.takeNumber();
            int index = (int) log.takeNumber();
            Object old = log.takeReference();
            TrackedArrayList<@Nullable Object> list =
                    (TrackedArrayList<@Nullable Object>) Objects.requireNonNull(log.takeReference());
            List<@Nullable Object> elements = list; // NullAway does not see that the override accepts null.
            if (list.size() < oldSize) {
                elements.add(index, old);
            }
            list.rolledBack();
        }

        @Override
        protected boolean isReverted(UndoLog log, boolean isOldest, boolean isNewest) {
            return !isOldest && (!isNewest || log.takeNumber() == 1); // The old size.
        }

        @Override
        public String toString() {
            return "a removed element of an ArrayList";
        }
    }

    /** Restores the former elements of a range, whose length may have changed. */
    private static final class SplicedUndo extends IndexedUndo {
        @Override
        @SuppressWarnings("unchecked")
        protected void undo(UndoLog log) {
            int oldSize = (int) log.takeNumber();
            int from = (int) log.takeNumber();
            @Nullable Object[] before = (@Nullable Object[]) Objects.requireNonNull(log.takeReference());
            TrackedArrayList<@Nullable Object> list =
                    (TrackedArrayList<@Nullable Object>) Objects.requireNonNull(log.takeReference());
            if (this != ADDED
                    || list.size() <= oldSize + 1
                    || NewObjects.isTemporary(list, log)
                    || !UseLog.keepsOverwritten(list, log)) {
                list.restoreEntry(from, before, oldSize);
                list.rolledBack();
            }
        }

        @Override
        protected boolean isReverted(UndoLog log, boolean isOldest, boolean isNewest) {
            long oldSize = log.takeNumber();
            Object[] before = (Object[]) Objects.requireNonNull(log.takeReference());
            List<?> list = (List<?>) Objects.requireNonNull(log.takeReference());
            boolean onlyInserts = before.length == 0;
            return !(isNewest && onlyInserts) && (!isOldest || (before.length == oldSize && holds(list, before)));
        }

        @Override
        public String toString() {
            return "elements of an ArrayList";
        }
    }
}
