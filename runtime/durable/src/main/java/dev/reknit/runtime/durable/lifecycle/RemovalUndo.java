package dev.reknit.runtime.durable.lifecycle;

import dev.reknit.runtime.durable.context.ObjectContext;
import dev.reknit.runtime.state.Undo;
import dev.reknit.runtime.state.UndoLog;
import java.util.Objects;

/** The undo log's entry for an object that a transaction removes. A rollback cancels the removal. */
public final class RemovalUndo extends Undo {
    private static final Undo REMOVED = new RemovalUndo();

    private RemovalUndo() {}

    /** Marks an object for removal, and has its store append the tombstone after the commit. */
    static void note(UndoLog log, DurableObject durable) {
        mark(log, durable.context());
        log.afterwards(durable.store()::tryCompleteRemovals);
    }

    /** Marks an object for removal. The transaction holds its lock. */
    public static void mark(UndoLog log, ObjectContext object) {
        log.beginEntry(1, 0); // An entry with one reference and no primitive value.
        log.put(object);
        log.endEntry(REMOVED);
        object.setRemovedInTransaction(true);
    }

    @Override
    protected void undo(UndoLog log) {
        ((ObjectContext) Objects.requireNonNull(log.takeReference())).setRemovedInTransaction(false);
    }

    /** This entry records no write that a commit would have to save. */
    @Override
    protected boolean isAboutState() {
        return false;
    }

    @Override
    public String toString() {
        return "a removed object";
    }
}
