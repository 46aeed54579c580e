package dev.reknit.runtime.durable.commands;

import dev.reknit.runtime.durable.changes.Baseline;
import dev.reknit.runtime.durable.changes.CallChanges;
import dev.reknit.runtime.durable.changes.ChangeListener;
import dev.reknit.runtime.durable.changes.ChangedParts;
import dev.reknit.runtime.durable.changes.EncodedCheckpoint;
import dev.reknit.runtime.durable.changes.PendingChanges;
import dev.reknit.runtime.durable.changes.UnsavedState;
import dev.reknit.runtime.durable.commit.AliasedParts;
import dev.reknit.runtime.durable.commit.CallJournal;
import dev.reknit.runtime.durable.commit.CheckpointAppender;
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
    /** The count of calls at which {@link #stopListingPartsOfNewObject} applies. */
    private static final int MAX_FIRST_CALLS = 1 << 12;

    /**
     * Reads the copies of untracked parts that a call makes as it opens. No code has run yet, so only a part that
     * differs from its fingerprint counts as changed.
     */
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
        // The command itself holds the lock once. A further hold is that of an enclosing call that is not journaled.
        enclosesJournaled |= object().lock().getHoldCount() > 1;
        boolean holdsUnnumbered = findChangesSinceLastCall(state, log, from);
        // Log the changes, unless a checkpoint file that has been written meanwhile has them.
        if (differsFromJournal()) {
            state.adoptWrittenFile();
            if (differsFromJournal()) {
                logChanges(log, /* savesReferred= */ true);
            }
        }
        if (state.baseline().isConstructed()) { // The store has no state yet on which the command could be replayed.
            saveConstructed(() -> constructedAt = logChanges(log, /* savesReferred= */ true));
        }
        // The encoding has numbered all parts, so held objects that still have no number are not in the state.
        if (holdsUnnumbered) {
            state.watchList().removeUnknown();
        }
    }

    /**
     * Finds the changes to untracked parts, which report no writes. Returns whether a caller holds an object without a
     * number. That counts as an unlogged change, since only an encoding shows whether the object has become a part.
     */
    private static boolean findChangesSinceLastCall(UnsavedState state, UndoLog log, int from) {
        // Compare all untracked parts if they are few and small, or else those that this call has copied as it opened.
        if (state.table().comparesLittle()) {
            state.compareIfSmall();
        } else if (log.endPosition() != from && state.callChanges().read(BEFORE_BODY, log, from)) {
            state.pending().markUnlogged();
        }
        return state.compareBeforeCall(); // Compares the parts that callers hold.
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
        // A command can refer to a part by its number only once the store has that part. A file that is still being
        // written does not count, as the write may fail.
        boolean isMissingInStore =
                !state.table().isSaved(argument) || pending.onlyInFile().has(argument);
        if (isMissingInStore && hasChangesToLog(state, pending)) { // Without any, it cannot have become a part.
            logChanges(log, /* savesReferred= */ true);
        }
        return state.table().refer(argument);
    }

    private static boolean hasChangesToLog(UnsavedState state, PendingChanges pending) {
        return !state.hasCheckpoint()
                || !pending.changed().isEmpty()
                || !pending.onlyInFile().isEmpty();
    }

    @Override
    public boolean callEnded(UndoLog log, int from, boolean settled) {
        UnsavedState state = unsaved();
        boolean journaled = countAtLastCall != count();
        countAtLastCall = count();
        stopListingPartsOfNewObject(state);
        boolean hasChanges = journaled
                ? risks.readOutermost(state, log, from)
                : state.callChanges().readOutermost(CallChanges.Source.ORDINARY, log, from);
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

    /**
     * Makes the next checkpoint a full one if, after many calls, only the constructed state is saved. Most of the state
     * is new then, so listing the changed parts does not pay.
     */
    private void stopListingPartsOfNewObject(UnsavedState state) {
        if (countAtLastCall == MAX_FIRST_CALLS
                && state.baseline().position() == constructedAt
                && newestFile() == null) {
            state.pending().changedAnything();
        }
    }

    @Override
    public void innerCallEnded(UndoLog log, int from, boolean settled) {
        boolean hasChanges = risks.readInner(unsaved(), log, from);
        if (hasChanges) {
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
        boolean isRisky = risks.take(); // Also clears the risks for the next call.
        if (isRisky && settled && !object().hasReplicas() && object().isReady()) {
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

    /**
     * Appends a checkpoint, and returns its position.
     *
     * @param log null outside of calls
     * @param savesReferred whether to save the never-saved durable objects that the state refers to first; false only
     *     for {@link #flush}, which leaves that to its caller
     */
    private long logChanges(@Nullable UndoLog log, boolean savesReferred) {
        UnsavedState state = unsaved();
        state.adoptWrittenFile();
        EncodedCheckpoint record = encode();
        long position;
        try {
            if (savesReferred) {
                referred().save(/* inOrder= */ true); // Their records become durable before this one.
            }
            position = CheckpointAppender.append(object(), record, /* ofTransaction= */ false);
        } catch (Throwable failure) {
            state.recordFailed(record);
            throw failure;
        }
        if (log != null && log.depth() > 1) { // The rollback of an enclosing call has to cancel this checkpoint.
            ChangedParts parts = ChangedParts.nothing();
            parts.add(state.pending().changed());
            parts.add(state.pending().onlyInFile());
            parts.add(List.copyOf(record.encoding().written()));
            long base = record.base() == 0 ? Baseline.NONE : record.base();
            LoggedCheckpointUndo.note(log, new LoggedCheckpointUndo.Enclosed(this, position, base, parts));
        }
        appended(record, position);
        AliasedParts.reportShared(state);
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
        return object().log().last() != 0 && object().metrics().changes() > 0;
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
