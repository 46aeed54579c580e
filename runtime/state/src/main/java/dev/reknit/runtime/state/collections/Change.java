package dev.reknit.runtime.state.collections;

import dev.reknit.runtime.state.DigestSelection;
import dev.reknit.runtime.state.Marked;
import dev.reknit.runtime.state.NewObjects;
import dev.reknit.runtime.state.TrackedCollection;
import dev.reknit.runtime.state.Undo;
import dev.reknit.runtime.state.UndoLog;
import java.util.Objects;

/**
 * An undo entry for a concurrent collection. The old value is not known before the change, because other threads may
 * intervene. So the entry is logged first, and is filled in while the change is made.
 *
 * <p>The collection calls {@link #logged}, makes the change, and sets {@link #done}. If the change throws, the flag
 * stays false, and a rollback skips the entry. A rollback clears the flag before it calls {@link #rollBack}, so that a
 * repeated rollback does not undo the change twice.
 */
abstract class Change {
    private static final Undo UNDO = new ChangeUndo();

    /** Whether the change was made. Set immediately after the change, with no operation in between that can fail. */
    boolean done;

    /** Undoes the change, except where another thread has overwritten it since. */
    abstract void rollBack();

    /** Logs a change that is about to be made to a collection. */
    static <C extends Change> C logged(TrackedCollection collection, C change, UndoLog log) {
        if (NewObjects.logs((Marked) collection, log)) {
            log.beginEntry(2, 0);
            log.put(collection);
            log.put(change);
            log.endEntry(UNDO);
        }
        return change;
    }

    private static final class ChangeUndo extends Undo {
        @Override
        protected boolean commutes() {
            return true;
        }

        /** Excludes the entry from the hashes by which a replayed call is compared with the original. */
        @Override
        protected boolean isIn(DigestSelection which) {
            return false;
        }

        @Override
        protected void undo(UndoLog log) {
            Change change = (Change) Objects.requireNonNull(log.takeReference());
            if (change.done) {
                change.done = false;
                change.rollBack();
            }
        }

        @Override
        public String toString() {
            return "a change of a concurrent collection";
        }
    }
}
