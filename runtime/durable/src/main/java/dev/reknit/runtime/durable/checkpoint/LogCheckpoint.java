package dev.reknit.runtime.durable.checkpoint;

import dev.reknit.runtime.durable.changes.CheckpointView;
import dev.reknit.runtime.durable.commit.CallJournal;
import dev.reknit.runtime.durable.context.ObjectContext;
import dev.reknit.runtime.durable.context.ObjectMetrics;

/**
 * Checkpoints a small keyed object without giving it a file of its own. It appends the changes that the journal lacks,
 * and compaction later merges the object's records into a {@linkplain dev.reknit.runtime.durable pack}.
 */
final class LogCheckpoint {
    private LogCheckpoint() {}

    /** Returns whether an object is kept in the journal and in packs, rather than in files of its own. */
    static boolean isPacked(CallJournal journal) {
        ObjectContext object = journal.object();
        return object.identity().key() != null
                && object.store().isJournalBounded()
                && !object.hasReplicas()
                && journal.allowsPacking()
                && journal.forCheckpoint().volume().isSmall();
    }

    /**
     * Returns whether a logged checkpoint may replace a file. It may not if the application has asked for a file, which
     * is a restore point. Objects from {@code Checkpoints.get}, which the runtime manages, are exempt from that.
     */
    static boolean replacesFile(CallJournal journal, CheckpointReason reason, boolean evenIfUnchanged) {
        ObjectContext object = journal.object();
        boolean isFileOptional = switch (reason) {
            case LOG_SIZE, UNSAVED, RELEASED, SHUTDOWN -> true;
            case EVERY, INTERVAL, EVENT, ASKED -> object.isObtainedByKey();
        };
        return isFileOptional
                && !evenIfUnchanged
                && isPacked(journal)
                && object.store().storage().failure() == null;
    }

    /**
     * Appends the changes. The caller holds the lock.
     *
     * @param isLast whether the object is released afterwards
     * @return false if a file has to follow, because the object has turned out to be large or could not be logged
     */
    static boolean write(CallJournal journal, Triggers triggers, UnsavedPin pin, boolean isLast) {
        CheckpointView unsaved = journal.forCheckpoint();
        ObjectMetrics metrics = journal.object().metrics();
        try {
            // The parts that saving reads must not count as handed out to a caller.
            unsaved.watchList().suspend(() -> {
                if ((unsaved.findChanges(isLast, /* logsFirst= */ true) || metrics.changes() > 0)
                        && unsaved.pending().mayHaveNewParts()) {
                    journal.save();
                }
                return true;
            });
        } catch (RuntimeException failure) {
            return false; // The checkpoint file is tried next, and reports the cause.
        }
        if (!unsaved.volume().isSmall()) {
            return false;
        }
        metrics.takeChanges(); // Resets the count, as a file would.
        triggers.reset();
        pin.saved();
        return true;
    }
}
