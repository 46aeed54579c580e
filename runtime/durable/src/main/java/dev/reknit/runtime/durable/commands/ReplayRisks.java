package dev.reknit.runtime.durable.commands;

import dev.reknit.runtime.durable.changes.CallChanges;
import dev.reknit.runtime.durable.changes.UnsavedState;
import dev.reknit.runtime.state.Marked;
import dev.reknit.runtime.state.UndoLog;

/**
 * Reads the changes of a journaled call, and records any indication that replaying the call could have a different
 * effect. The effects of such a call are logged as values. Guarded by the object's lock.
 */
final class ReplayRisks implements CallChanges.Source {
    private boolean nondeterministic;
    private boolean usedUnsavedAtomic;

    /** Whether the state that is being read has a saved version. */
    private boolean hasCheckpoint;

    /** Reads the undo log entries of an outermost call on the object, and returns whether it has changed anything. */
    boolean readOutermost(UnsavedState state, UndoLog log, int from) {
        hasCheckpoint = state.hasCheckpoint();
        return noteIterationOrder(state, state.callChanges().readOutermost(this, log, from));
    }

    /** As {@link #readOutermost}, for a call that is nested in another call on the object. */
    boolean readInner(UnsavedState state, UndoLog log, int from) {
        hasCheckpoint = state.hasCheckpoint();
        return noteIterationOrder(state, state.callChanges().readInner(this, log, from));
    }

    private boolean noteIterationOrder(UnsavedState state, boolean changed) {
        // The call has iterated a hash table that may have another order in the next process.
        nondeterministic |= state.table().writtenHash().takeUnsteadyOrder();
        return changed;
    }

    /** Returns false: replay repeats a change of an unsaved object, so the change need not be saved. */
    @Override
    public boolean assumesChange() {
        return false;
    }

    /**
     * Marks the call as nondeterministic if the changed part is a {@code java.util.concurrent} object without a mark,
     * since another thread may have made the change.
     */
    @Override
    public void changedCopy(Object part) {
        nondeterministic |=
                !(part instanceof Marked) && part.getClass().getName().startsWith("java.util.concurrent.");
    }

    /**
     * Notes the use of a {@code java.util.concurrent.atomic} object that is in no checkpoint. Recovery could not detect
     * that a replay writes a different value to such an object.
     */
    @Override
    public void copiedUnsaved(Object object) {
        usedUnsavedAtomic |= hasCheckpoint && object.getClass().getName().startsWith("java.util.concurrent.atomic.");
    }

    /**
     * Applies the same rule to a part that unwoven code has changed. The part has just got a new fingerprint, which
     * hides any write by another thread from the comparison before the next call.
     */
    @Override
    public void touchedCompared(Object part) {
        changedCopy(part);
    }

    /** Returns whether replaying the journal alone may fail to reproduce the state after the call. */
    boolean isNondeterministic() {
        return nondeterministic;
    }

    /** Returns whether any risk was noted, and clears the noted risks. */
    boolean take() {
        boolean any = nondeterministic || usedUnsavedAtomic;
        nondeterministic = false;
        usedUnsavedAtomic = false;
        return any;
    }
}
