package dev.reknit.runtime.durable.changes;

import dev.reknit.StateCaptureException;
import dev.reknit.runtime.durable.context.ObjectContext;
import dev.reknit.runtime.encoding.StateReadException;
import dev.reknit.runtime.encoding.read.GraphPatch;
import dev.reknit.runtime.journal.CommitRecord;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Applies the redo records that other processes have committed for a shared object. These changes are saved already, so
 * they are not tracked; they only move the {@link Baseline}. Guarded by the object's lock, unless stated otherwise.
 */
public final class ForeignChanges {
    private final UnsavedState state;
    private final PendingChanges pending;
    private final PendingVerifications verifications;
    private final GraphPatch patch;
    private @Nullable Thread applying;

    ForeignChanges(UnsavedState state, PendingVerifications verifications, Set<Class<?>> independent) {
        ObjectContext object = state.object();
        this.state = state;
        this.pending = state.pending();
        this.verifications = verifications;
        this.patch = new GraphPatch(
                state.table(), object.types(), Objects.requireNonNull(object.object()), object.lock(), independent);
    }

    /** Returns whether the object is exactly as it was saved, and its classes allow records to be applied in place. */
    public boolean canApply() {
        state.adoptWrittenFile();
        return state.hasCheckpoint() && patch.isPossible() && state.watchList().suspend(this::isUnchanged);
    }

    /** Many reported changes turn out to be none, such as a read of an array. Only encoding them tells. */
    private boolean isUnchanged() {
        boolean unused = state.compareBeforeCall();
        state.compareIfSmall();
        if (!pending.hasUnlogged() && !pending.mayHaveNewParts()) {
            return true;
        }
        EncodedCheckpoint record;
        try {
            record = state.encodeRecord();
        } catch (StateCaptureException unsaveable) {
            return false;
        }
        if (record.records().chunkBytes() > 0) {
            state.recordFailed(record);
            return false;
        }
        state.recordAppended(record, pending.baseline().position());
        verifications.verifyRecord(pending.found);
        return !pending.mayHaveNewParts();
    }

    /**
     * Applies the object's section of the record at a position.
     *
     * @param mayChange tests whether an existing part may be changed in place
     * @throws StateReadException if it cannot be applied in place; the object must then be recovered
     */
    public void apply(long position, CommitRecord.Section section, Predicate<Object> mayChange) {
        if (!section.isInline()
                || section.base() == 0
                || section.base() > pending.baseline().position()) {
            throw new StateReadException("The record at position " + position + " does not build on the live state");
        }
        applying = Thread.currentThread();
        try {
            boolean unused = state.watchList().suspend(() -> {
                patch.apply(section.root(), section::forEach, mayChange, state.watchList()::changedByCall);
                return true;
            });
        } finally {
            applying = null;
        }
        pending.forgetLoggedParts();
        pending.markFileStale();
        pending.baseline().logged(position);
        state.volume().add(1, section.data().remaining());
    }

    /** As {@link GraphPatch#declarations}. */
    public int declarations() {
        return patch.declarations();
    }

    /** As {@link GraphPatch#classes}. */
    public List<Class<?>> classes() {
        return patch.classes();
    }

    /** Called by any thread. */
    boolean isAppliedByThisThread() {
        return applying == Thread.currentThread();
    }

    void appended(EncodedCheckpoint record) {
        if (record.base() == 0) {
            patch.forgetObjects();
        } else {
            patch.written(record.encoding().written());
        }
    }

    void fileBegun() {
        patch.forgetObjects();
    }
}
