package dev.reknit.runtime.durable.lifecycle;

import dev.reknit.runtime.state.Undo;
import dev.reknit.runtime.state.UndoLog;
import java.util.Objects;

/**
 * The undo log's entry for a durable object that was constructed in a transaction. A rollback frees the object's name
 * and key for another object.
 */
final class ConstructedUndo extends Undo {
    private static final Undo CONSTRUCTED = new ConstructedUndo();

    private ConstructedUndo() {}

    static void note(UndoLog log, DurableObject constructed) {
        log.beginEntry(1, 0); // An entry with one reference and no primitive value.
        log.put(constructed);
        log.endEntry(CONSTRUCTED);
    }

    /** Closes the object, and frees its name and key. */
    @Override
    protected void undo(UndoLog log) {
        ((DurableObject) Objects.requireNonNull(log.takeReference())).origin().constructionRolledBack();
    }

    /** This entry records no write that a commit would have to save. */
    @Override
    protected boolean isAboutState() {
        return false;
    }

    @Override
    public String toString() {
        return "a new object";
    }
}
