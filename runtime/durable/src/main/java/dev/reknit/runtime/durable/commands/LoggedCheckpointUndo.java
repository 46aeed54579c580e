package dev.reknit.runtime.durable.commands;

import dev.reknit.runtime.durable.changes.ChangedParts;
import dev.reknit.runtime.durable.lifecycle.DurableObject;
import dev.reknit.runtime.state.Undo;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.store.StoreException;
import java.util.Objects;

/** Of a checkpoint in the log that was written within calls that go on: it is no good any more if one of them is taken back. */
final class LoggedCheckpointUndo extends Undo {
    private static final Undo INSTANCE = new LoggedCheckpointUndo();

    private LoggedCheckpointUndo() {}

    /**
     * Such a checkpoint.
     *
     * @param durable not its state: another replica may have its place by the time this is taken back
     * @param base the position from which on it has all changes; negative if it has everything
     * @param parts what it has
     */
    record Enclosed(DurableObject durable, long position, long base, ChangedParts parts) {}

    /** Notes one that the innermost scope has written. */
    static void note(UndoLog log, Enclosed checkpoint) {
        log.begin(1, 1);
        log.put(checkpoint);
        log.put((long) log.depth());
        log.end(INSTANCE);
    }

    /** It has nothing that a failure of that scope itself takes back. */
    @Override
    protected void undo(UndoLog log) {
        long depth = log.takeNumber();
        Enclosed checkpoint = (Enclosed) Objects.requireNonNull(log.takeReference());
        if (log.depth() < depth) {
            checkpoint.durable().unsaved().voided(checkpoint.position(), checkpoint.base(), checkpoint.parts());
            appendMark(checkpoint);
            log.afterwards(() -> awaitMark(checkpoint.durable()));
        } else {
            log.logAgain(() -> note(log, checkpoint));
        }
    }

    private static void appendMark(Enclosed checkpoint) {
        try {
            long unused = checkpoint.durable().log().abort(checkpoint.position());
        } catch (StoreException failed) {
            // The store has reported that, and rejects every call from now on.
        }
    }

    /** The checkpoint may have changes of the call that has failed, which must not come back once its caller knows. */
    private static void awaitMark(DurableObject durable) {
        try {
            durable.store().store().awaitDurable(durable.log().last());
        } catch (StoreException ended) {
            // It tells so itself, and refuses every call from now on.
        }
    }

    @Override
    protected boolean isAboutState() {
        return false;
    }

    @Override
    public String toString() {
        return "a checkpoint in the log";
    }
}
