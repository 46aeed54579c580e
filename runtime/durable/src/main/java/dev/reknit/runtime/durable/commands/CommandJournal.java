package dev.reknit.runtime.durable.commands;

import dev.reknit.runtime.durable.changes.Baseline;
import dev.reknit.runtime.durable.changes.ChangedParts;
import dev.reknit.runtime.durable.changes.UnsavedState;
import dev.reknit.runtime.durable.checkpoint.EncodedCheckpoint;
import dev.reknit.runtime.durable.commit.CheckpointAppender;
import dev.reknit.runtime.durable.context.ObjectState;
import dev.reknit.runtime.durable.lifecycle.CallJournal;
import dev.reknit.runtime.durable.lifecycle.DurableObject;
import dev.reknit.runtime.state.UndoLog;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the log of an object replayable: a command has to meet the same state in recovery as it did at first. So all
 * other changes are logged as a checkpoint before it, and the changes of a call that may not be deterministic are logged
 * after it. Guarded by the object's lock.
 */
public final class CommandJournal implements CallJournal {
    /** After so many calls on a constructed object, most of its state is new, and tracking the parts does not pay. */
    private static final int MOST_FIRST_CALLS = 1 << 12;

    private final DurableObject durable;

    /** Whether the running call is not journaled, but encloses one that is. */
    private boolean mixed;

    /** The position of the logged checkpoint with the constructed state; 0 if there is none. */
    private long constructedAt;

    /** The {@link #count} when the last call ended, which shows whether the next one is journaled. */
    private long entries;

    public CommandJournal(DurableObject durable) {
        this.durable = durable;
    }

    @Override
    public long count() {
        return durable.journal().calls();
    }

    /** Notes that another replica has taken the object's place. */
    public void replaced() {
        entries = count();
    }

    /** As {@link dev.reknit.runtime.journal.JournalOwner#beforeCall}. */
    public void beforeCall(UndoLog log, int from) {
        UnsavedState state = durable.unsaved();
        mixed |= durable.lock().getHoldCount() > 1;
        if (state.table().comparesLittle()) {
            if (state.table().compares()) {
                state.table().compareBeforeCall(state::foundOutside);
            }
        } else if (log.mark() != from && state.calls().readOpening(log, from)) {
            state.changedByCall(true);
        }
        state.lookBeforeCall();
        if (state.unmarked().isAnyGiven()) {
            state.unmarked().compareGiven(true, state::foundOutside);
        }
        boolean anyNew = state.lookAtHandedOut();
        if (state.differsFromLog()) {
            state.settle();
            if (state.differsFromLog()) {
                logChanges(log);
            }
        }
        if (state.baseline().isConstructed()) {
            state.logConstructed(() -> constructedAt = logChanges(log));
        }
        if (anyNew) {
            state.unmarked().forgetUnknown();
        }
    }

    /** As {@link dev.reknit.runtime.journal.JournalOwner#numberOf}. */
    public long numberOf(Object argument, UndoLog log) {
        UnsavedState state = durable.unsaved();
        if (!state.unmarked().mayBePart(argument)) {
            return 0;
        }
        state.settle();
        if ((!state.table().isSaved(argument) || state.underWay().has(argument))
                && (!state.hasCheckpoint()
                        || !state.changed().isEmpty()
                        || !state.underWay().isEmpty())) {
            logChanges(log);
        }
        return state.table().refer(argument);
    }

    @Override
    public boolean callEnded(UndoLog log, int from, boolean settled) {
        UnsavedState state = durable.unsaved();
        boolean journaled = entries != count();
        entries = count();
        if (entries == MOST_FIRST_CALLS && state.baseline().position() == constructedAt && durable.base() == null) {
            state.changedAnything();
        }
        boolean any = state.calls().readOutermost(log, from, journaled);
        if (any) {
            state.changedByCall(mixed || !journaled || state.calls().doubts().isUnrepeatable());
        }
        state.drift().committed(any);
        mixed = false;
        if (any || journaled) {
            logIfDoubted(log, settled);
        }
        return any || journaled;
    }

    /** Notes the end of a journaled call within another call on the object. */
    public void innerCallEnded(UndoLog log, int from, boolean settled) {
        durable.unsaved().calls().readInner(log, from);
        logIfDoubted(log, settled);
    }

    private void logIfDoubted(UndoLog log, boolean settled) {
        if (durable.unsaved().calls().doubts().take()
                && settled
                && durable.replicas() == null
                && durable.state() == ObjectState.READY) {
            try {
                logChanges(log);
                durable.journal().belongsToCall();
            } catch (RuntimeException | VirtualMachineError unlogged) {
                // The command is in the log, and the next checkpoint reports the cause.
            }
        }
    }

    @Override
    public void flush() {
        logChanges(null, false);
    }

    @Override
    public void save() {
        logChanges(null, true);
    }

    private long logChanges(UndoLog log) {
        return logChanges(log, true);
    }

    /** Appends a checkpoint and returns its position; {@code log} is null outside of calls. */
    private long logChanges(@Nullable UndoLog log, boolean savesReferred) {
        UnsavedState state = durable.unsaved();
        state.settle();
        EncodedCheckpoint taken = state.takeForLog();
        long position;
        try {
            if (savesReferred) {
                durable.saveReferred();
            }
            position = CheckpointAppender.append(durable, taken, false);
        } catch (Throwable failure) {
            state.putBack(taken);
            throw failure;
        }
        if (log != null && log.depth() > 1) {
            ChangedParts parts = ChangedParts.nothing();
            parts.add(state.changed());
            parts.add(state.underWay());
            parts.add(List.copyOf(taken.encoding().written()));
            long base = taken.base() == 0 ? Baseline.NONE : taken.base();
            LoggedCheckpointUndo.note(log, new LoggedCheckpointUndo.Enclosed(durable, position, base, parts));
        }
        state.keep(taken, position);
        state.shared().saved();
        return position;
    }
}
