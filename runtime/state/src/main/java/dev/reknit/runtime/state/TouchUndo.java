package dev.reknit.runtime.state;

import org.jspecify.annotations.Nullable;

/**
 * An undo log entry that only announces a change: a comparison has found that an object differs from its copy, a
 * {@link Touch}. A commit finds the object through this entry. Undoing it does nothing, because a rollback restores the
 * copy separately.
 */
final class TouchUndo extends Undo {
    static final Undo PART = new TouchUndo();
    /** For an object that is not known to belong to the state of a durable object. */
    static final Undo POSSIBLE_PART = new TouchUndo();

    private TouchUndo() {}

    static void append(Touch touch, UndoLog log) {
        log.beginEntry(/* moreReferences= */ 1, /* moreNumbers= */ 0);
        log.put(touch.object);
        log.endEntry(touch.certain ? PART : POSSIBLE_PART);
        touch.reported = true;
    }

    @Override
    protected void undo(UndoLog log) {}

    /** These entries are in neither of the hashes that compare a replayed call with the original. */
    @Override
    protected boolean isIn(DigestSelection which) {
        return false;
    }

    /** Returns the entry's only reference, the changed object. */
    @Override
    protected @Nullable Object changed(@Nullable Object first, @Nullable Object last) {
        return first;
    }
}
