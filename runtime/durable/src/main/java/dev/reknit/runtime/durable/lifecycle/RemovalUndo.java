package dev.reknit.runtime.durable.lifecycle;

import dev.reknit.runtime.durable.context.ObjectContext;
import dev.reknit.runtime.state.Undo;
import dev.reknit.runtime.state.UndoLog;
import java.util.Objects;

/** The undo log's entry for an object that a transaction removes. A rollback cancels the removal. */
final class RemovalUndo extends Undo {
    private static final Undo REMOVED = new RemovalUndo();

    private RemovalUndo() {}

    /** Marks an object for removal. The transaction holds its lock. */
    static void note(UndoLog log, DurableObject durable) {
        DurableStore store = durable.store();
        log.begin(1, 0);
        log.put(durable.context());
        log.end(REMOVED);
        durable.context().removedInUnit(true);
        log.afterwards(store::tryCompleteRemovals);
    }

    @Override
    protected void undo(UndoLog log) {
        ((ObjectContext) Objects.requireNonNull(log.takeReference())).removedInUnit(false);
    }

    @Override
    protected boolean isAboutState() {
        return false;
    }

    @Override
    public String toString() {
        return "a removed object";
    }
}
