package dev.reknit.runtime.durable.commands;

import dev.reknit.runtime.durable.changes.ChangedParts;
import dev.reknit.runtime.durable.changes.UnsavedState;
import dev.reknit.runtime.durable.commit.CallJournal;
import dev.reknit.runtime.durable.context.ObjectContext;
import dev.reknit.runtime.state.Undo;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.store.StoreException;
import java.util.Objects;

/**
 * The undo log's entry for a checkpoint that was appended to the journal during a nested call. That checkpoint may
 * contain changes of the enclosing calls. If one of them is rolled back, this entry <i>voids</i> the checkpoint: it
 * appends an abort record, so that recovery skips the checkpoint.
 */
final class LoggedCheckpointUndo extends Undo {
    private static final Undo INSTANCE = new LoggedCheckpointUndo();

    private LoggedCheckpointUndo() {}

    /**
     * A checkpoint that was logged within running calls.
     *
     * @param journal the object's journal; held instead of the state, since another replica may be the primary by the
     *     time of the rollback
     * @param base the position that the checkpoint builds on; negative if it has the whole state
     * @param parts the contents of the checkpoint
     */
    record Enclosed(CallJournal journal, long position, long base, ChangedParts parts) {}

    /** Adds the undo entry for a checkpoint that the innermost scope has logged. */
    static void note(UndoLog log, Enclosed checkpoint) {
        log.beginEntry(1, 1); // Space for one reference and one long.
        log.put(checkpoint);
        log.put((long) log.depth());
        log.endEntry(INSTANCE);
    }

    /**
     * Voids the checkpoint if an enclosing scope is rolled back. The checkpoint contains no change of the scope that
     * logged it, so it survives the failure of that scope.
     */
    @Override
    protected void undo(UndoLog log) {
        long depthWhenLogged = log.takeNumber();
        Enclosed checkpoint = (Enclosed) Objects.requireNonNull(log.takeReference());
        if (log.depth() < depthWhenLogged) {
            restoreChanges(checkpoint);
            appendAbort(checkpoint);
            log.afterwards(() -> awaitAbort(checkpoint.journal()));
        } else {
            log.logAgain(() -> note(log, checkpoint)); // An enclosing scope may still fail, and needs the entry.
        }
    }

    /**
     * Marks the changes of a voided checkpoint as unsaved. If no record builds on the checkpoint, the next checkpoint
     * can take its place. Otherwise the next checkpoint contains the whole state.
     */
    private static void restoreChanges(Enclosed checkpoint) {
        ObjectContext object = checkpoint.journal().object();
        UnsavedState state = checkpoint.journal().unsaved();
        if (object.lock().isHeldByCurrentThread()
                && !object.hasReplicas()
                && state.baseline().position() == checkpoint.position()) {
            state.recordVoided(checkpoint.base(), checkpoint.parts());
        } else {
            state.pending().lostUnknown();
        }
    }

    private static void appendAbort(Enclosed checkpoint) {
        try {
            checkpoint.journal().object().log().abort(checkpoint.position());
        } catch (StoreException failed) {
            // The store has reported the failure, and rejects every call from now on.
        }
    }

    /**
     * Waits until the abort is durable. The checkpoint may contain changes of the failed call, which must not reappear
     * once the caller has seen the failure.
     */
    private static void awaitAbort(CallJournal journal) {
        try {
            journal.awaitDurable();
        } catch (StoreException failed) {
            // The store has reported the failure, and rejects every call from now on.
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
