package dev.reknit.runtime.durable.commands;

import dev.reknit.runtime.durable.changes.Baseline;
import dev.reknit.runtime.durable.changes.CallChanges;
import dev.reknit.runtime.durable.changes.ChangeListener;
import dev.reknit.runtime.durable.changes.ChangedParts;
import dev.reknit.runtime.durable.changes.EncodedCheckpoint;
import dev.reknit.runtime.durable.changes.PendingChanges;
import dev.reknit.runtime.durable.changes.UnsavedState;
import dev.reknit.runtime.durable.commit.CallJournal;
import dev.reknit.runtime.durable.commit.CheckpointAppender;
import dev.reknit.runtime.durable.commit.Takeovers;
import dev.reknit.runtime.durable.context.ObjectContext;
import dev.reknit.runtime.state.UndoLog;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The journal mode that logs calls ({@linkplain dev.reknit.runtime.durable commands}) instead of changed values. During
 * recovery, a command must run on the same state as it did originally. All other changes are therefore logged as a
 * checkpoint before the command, and the changes of a call that may not be deterministic are logged after it. Guarded
 * by the object's lock.
 *
 * <p>This class appends only those checkpoints; {@code CommandCall} appends the command. The order in a call is:
 *
 * <ol>
 *   <li>{@link #beforeCall} logs whatever the journal lacks, including the constructed state of a new object.
 *   <li>{@link #numberOf} lets the command refer to an argument that is a part of the state.
 *   <li>The body runs, and the command is appended.
 *   <li>{@link #callEnded} or {@link #innerCallEnded} notes the changed parts for the next checkpoint, and logs them at
 *       once if {@link ReplayRisks} has found a risk. An outermost call that is not journaled has only this step.
 * </ol>
 */
public final class CommandJournal extends CallJournal {
    /** After this many calls on a constructed object, most of its state is new, and tracking the parts does not pay. */
    private static final int MAX_FIRST_CALLS = 1 << 12;

    /** The copies that a call makes before its body runs. */
    private static final CallChanges.Source BEFORE_BODY = new CallChanges.Source() {
        @Override
        public boolean hasRun() {
            return false;
        }

        @Override
        public boolean assumesChange() {
            return false;
        }
    };

    private final ReplayRisks risks = new ReplayRisks();

    /** Whether the running call is not journaled, but encloses one that is. */
    private boolean enclosesJournaled;

    /**
     * Whether a rollback has left a hash table in an iteration order that replaying the journal would not reproduce.
     */
    private boolean reordered;

    /** The position of the logged checkpoint with the constructed state; 0 if there is none. */
    private long constructedAt;

    /**
     * The value of {@link #count} when the last call ended. A different value at the end of the next call shows that
     * the call was journaled.
     */
    private long countAtLastCall;

    public CommandJournal(ObjectContext object, ChangeListener listener) {
        super(object, listener);
    }

    @Override
    public boolean replaysCalls() {
        return true;
    }

    @Override
    public long count() {
        return object().journal().calls();
    }

    @Override
    public void reordered(Object hashTable) {
        unsaved().pending().changed().changed(hashTable);
        reordered = true;
    }

    // ---- calls

    @Override
    public void beforeCall(UndoLog log, int from) {
        assert object().isLocked();
        UnsavedState state = unsaved();
        enclosesJournaled |= object().lock().getHoldCount() > 1;
        // Find the changes since the last call: compare all untracked parts, or else read the undo log entries so far.
        if (state.table().comparesLittle()) {
            state.compareIfSmall();
        } else if (log.mark() != from && state.calls().read(BEFORE_BODY, log, from)) {
            state.pending().markUnlogged(); // A part that was copied as the scope opened had changed earlier.
        }
        // If a caller holds an object without a number, only an encoding shows whether it has become a part.
        boolean anyNew = state.compareBeforeCall();
        // Log the changes, unless a checkpoint file that has been written meanwhile has them.
        if (differsFromJournal()) {
            state.adoptWrittenFile();
            if (differsFromJournal()) {
                logChanges(log, /* savesReferred= */ true);
            }
        }
        if (state.baseline().isConstructed()) {
            saveConstructed(() -> constructedAt = logChanges(log, /* savesReferred= */ true));
        }
        // Handed-out objects that still have no number are not parts of the state.
        if (anyNew) {
            state.watchList().removeUnknown();
        }
    }

    /** Returns whether the state in memory differs from the state that replaying the journal would produce. */
    private boolean differsFromJournal() {
        return reordered || unsaved().pending().hasUnlogged();
    }

    @Override
    public long numberOf(Object argument, UndoLog log) {
        UnsavedState state = unsaved();
        if (!state.watchList().mayBePart(argument)) {
            return 0;
        }
        state.adoptWrittenFile();
        PendingChanges pending = state.pending();
        // A command can refer to a part by its number only once the store has that part.
        boolean isMissingInStore =
                !state.table().isSaved(argument) || pending.underWay().has(argument);
        if (isMissingInStore && hasChangesToLog(state, pending)) { // Without any, it cannot have become a part.
            logChanges(log, /* savesReferred= */ true);
        }
        return state.table().refer(argument);
    }

    private static boolean hasChangesToLog(UnsavedState state, PendingChanges pending) {
        return !state.hasCheckpoint()
                || !pending.changed().isEmpty()
                || !pending.underWay().isEmpty();
    }

    @Override
    public boolean callEnded(UndoLog log, int from, boolean settled) {
        UnsavedState state = unsaved();
        boolean journaled = countAtLastCall != count();
        countAtLastCall = count();
        if (countAtLastCall == MAX_FIRST_CALLS && isOnlyConstructedStateSaved(state)) {
            state.pending().changedAnything(); // Stops listing the changed parts.
        }
        boolean hasChanges = journaled
                ? risks.readOutermost(state, log, from)
                : state.calls().readOutermost(CallChanges.Source.ORDINARY, log, from);
        if (hasChanges) {
            noteChange(/* byCommandAlone= */ journaled && !enclosesJournaled);
        }
        state.drift().committed(hasChanges); // For the comparison of replicas.
        enclosesJournaled = false;
        if (hasChanges || journaled) {
            logIfRisky(log, settled);
        }
        return hasChanges || journaled;
    }

    private boolean isOnlyConstructedStateSaved(UnsavedState state) {
        return state.baseline().position() == constructedAt && newestFile() == null;
    }

    @Override
    public void innerCallEnded(UndoLog log, int from, boolean settled) {
        if (risks.readInner(unsaved(), log, from)) {
            noteChange(/* byCommandAlone= */ true);
        }
        logIfRisky(log, settled);
    }

    /**
     * Notes that a call has changed the state. If a replay reproduces the change, only the next file needs it.
     * Otherwise it must also be logged before the next command.
     */
    private void noteChange(boolean byCommandAlone) {
        if (byCommandAlone && !risks.isNondeterministic()) {
            unsaved().pending().markFileStale();
        } else {
            unsaved().pending().markUnlogged();
        }
    }

    /** Logs the effects of a call whose replay may differ, if it is settled: no enclosing call can roll it back. */
    private void logIfRisky(UndoLog log, boolean settled) {
        if (risks.take() && settled && !object().hasReplicas() && object().isReady()) {
            try {
                logChanges(log, /* savesReferred= */ true);
                object().journal().belongsToCall(); // The caller waits for this record too.
            } catch (RuntimeException | VirtualMachineError unlogged) {
                // The command is in the journal, and the next checkpoint reports the cause.
            }
        }
    }

    // ---- records

    @Override
    public void flush() {
        logChanges(/* log= */ null, /* savesReferred= */ false);
    }

    @Override
    public void save() {
        logChanges(/* log= */ null, /* savesReferred= */ true);
    }

    /** Appends a checkpoint and returns its position; {@code log} is null outside of calls. */
    private long logChanges(@Nullable UndoLog log, boolean savesReferred) {
        UnsavedState state = unsaved();
        state.adoptWrittenFile();
        EncodedCheckpoint record = encode();
        long position;
        try {
            if (savesReferred) {
                referred().save(/* inOrder= */ true);
            }
            position = CheckpointAppender.append(object(), record, /* ofUnit= */ false);
        } catch (Throwable failure) {
            state.recordFailed(record);
            throw failure;
        }
        if (log != null && log.depth() > 1) { // The rollback of an enclosing call has to cancel this checkpoint.
            ChangedParts parts = ChangedParts.nothing();
            parts.add(state.pending().changed());
            parts.add(state.pending().underWay());
            parts.add(List.copyOf(record.encoding().written()));
            long base = record.base() == 0 ? Baseline.NONE : record.base();
            LoggedCheckpointUndo.note(log, new LoggedCheckpointUndo.Enclosed(this, position, base, parts));
        }
        appended(record, position);
        Takeovers.reportShared(state);
        return position;
    }

    @Override
    public void appended(EncodedCheckpoint record, long position) {
        super.appended(record, position);
        reordered = false;
    }

    @Override
    public boolean allowsPacking() {
        return object().isObtainedByKey();
    }

    /** Returns whether the object has commands to compact. Only the live object can turn its commands into a state. */
    @Override
    public boolean isCostlyToCompact() {
        return object().log().last() != 0 && object().measures().changes() > 0;
    }

    // ---- replicas, which always log commands

    @Override
    public void exchange(CallJournal other) {
        super.exchange(other);
        CommandJournal peer = (CommandJournal) other;
        boolean wasReordered = reordered;
        reordered = peer.reordered;
        peer.reordered = wasReordered;
        countAtLastCall = count();
        peer.countAtLastCall = peer.count();
    }

    @Override
    public void forgetState() {
        super.forgetState();
        reordered = false;
    }
}
