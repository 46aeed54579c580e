package dev.reknit.runtime.durable.checkpoint;

import dev.reknit.runtime.durable.changes.UnsavedState;
import dev.reknit.runtime.durable.context.ObjectState;
import dev.reknit.runtime.durable.lifecycle.DurableObject;
import dev.reknit.runtime.state.UndoLog;

/**
 * The checkpoint of a small keyed object that writes no file: it logs the changes that the log lacks, and leaves the
 * rest to compaction.
 */
public final class LogCheckpoint {
    private LogCheckpoint() {}

    /** Returns whether an object is kept in the log and in packs, rather than in files of its own. */
    public static boolean isPacked(DurableObject durable) {
        return durable.key() != null
                && durable.store().context().isJournalBounded()
                && durable.replicas() == null
                && (durable.effects() != null || durable.origin().isObtainedByKey())
                && durable.unsaved().volume().isSmall();
    }

    /** Returns false where the application has asked for a file, which is a restore point. */
    public static boolean replacesFile(DurableObject durable, CheckpointReason reason, boolean needed) {
        boolean isImplicit = switch (reason) {
            case LOG_SIZE, LEFT_ALONE, RELEASED, SHUTDOWN -> true;
            case EVERY, INTERVAL, EVENT, ASKED -> durable.origin().isObtainedByKey();
        };
        boolean isHandedOver =
                reason == CheckpointReason.SHUTDOWN && durable.context().isMovable() && durable.effects() != null;
        return isImplicit
                && !needed
                && (isPacked(durable) || isHandedOver)
                && durable.store().store().failure() == null;
    }

    /**
     * Logs the changes. The caller holds the lock.
     *
     * @return false if a file has to follow, because the object has turned out to be large or could not be logged
     */
    static boolean write(DurableObject durable, boolean isLast) {
        UnsavedState unsaved = durable.unsaved();
        try {
            boolean unused = unsaved.unmarked().read(() -> {
                if ((unsaved.look(isLast, true) || durable.measures().changes() > 0) && unsaved.mayHaveNew()) {
                    durable.calls().save();
                }
                return true;
            });
        } catch (RuntimeException failure) {
            return false; // The attempt to write a file reports the cause.
        }
        if (!unsaved.volume().isSmall()) {
            return false;
        }
        long unused = durable.measures().takeChanges();
        durable.triggers().taken();
        durable.hold().saved();
        return true;
    }

    /** Logs the changes on the calling thread, unless it would have to wait; returns whether it did. */
    public static boolean tryNow(DurableObject durable) {
        if (UndoLog.current() != null
                || durable.isRequested()
                || durable.lock().isHeldByCurrentThread()
                || !durable.lock().tryLock()) {
            return false;
        }
        try {
            return durable.state() == ObjectState.READY
                    && replacesFile(durable, CheckpointReason.RELEASED, false)
                    && write(durable, true);
        } finally {
            durable.lock().unlock();
        }
    }
}
