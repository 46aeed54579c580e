package dev.reknit.runtime.durable.commit;

import dev.reknit.StateCaptureException;
import dev.reknit.StateRecoveryException;
import dev.reknit.runtime.durable.changes.BetweenCalls;
import dev.reknit.runtime.durable.changes.ChangeListener;
import dev.reknit.runtime.durable.changes.CheckpointView;
import dev.reknit.runtime.durable.changes.CommitView;
import dev.reknit.runtime.durable.changes.EncodedCheckpoint;
import dev.reknit.runtime.durable.changes.JournalMode;
import dev.reknit.runtime.durable.changes.UnsavedState;
import dev.reknit.runtime.durable.context.MovableObject;
import dev.reknit.runtime.durable.context.ObjectContext;
import dev.reknit.runtime.durable.format.StoredCheckpoint;
import dev.reknit.runtime.encoding.read.GraphDecoding;
import dev.reknit.runtime.journal.commands.EffectLogging;
import dev.reknit.runtime.state.UndoLog;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes the changes of one durable object to the journal. The subclasses are the journal modes: {@link RedoJournal}
 * writes the effects of calls, and command logging writes the calls themselves. Whatever differs between the modes is a
 * method here.
 *
 * <p>It owns the object's {@link UnsavedState}, and serves these callers:
 *
 * <ul>
 *   <li>Recovery calls {@link #resume} if the next save can build on the stored state.
 *   <li>A journaled call commits through {@link #effects}, or, as a command, begins with {@link #beforeCall}. In both
 *       modes, {@link #callEnded} follows an outermost call that keeps its changes, whether or not it is journaled.
 *   <li>Code that writes a record of changes calls {@link #encode}, appends the result, and calls {@link #appended}.
 *       {@link #flush} and {@link #save} do all three.
 *   <li>A checkpoint calls {@link #commitBeforeFile} if {@link #backsFiles} is true, writes its file, and passes that
 *       to {@link #buildOn}.
 *   <li>A failover swaps the states of two replicas by {@link #exchange}.
 * </ul>
 *
 * <p>Guarded by the object's lock, unless stated otherwise.
 *
 * <p>An unchanged object saves the state that its constructor has left only once something depends on that state: a
 * command, a transaction, or a saved reference from another object. Without that first save, recovery would construct
 * the object from its key alone. The <i>referred</i> objects are the durable objects that this state refers to, and
 * that still await their first save; see {@link ReferredObjects}. A parameter {@code from} is the index of a call's
 * first entry in the undo log.
 */
public abstract class CallJournal implements JournalMode {
    private final ObjectContext object;
    private final ChangeListener listener;
    private final ReferredObjects referred;

    /** Tracks the calls that may have read changes which are not durable yet. */
    private final EarlyReads earlyReads;

    /** Replaced only for replicas, by {@link #exchange} and {@link #forgetState}. */
    private volatile UnsavedState unsaved;

    /** The file that the next file may build on; null if the next file must be a full checkpoint. */
    private @Nullable StoredCheckpoint newestFile;

    /**
     * Whether the store may have received changes that are rolled back later. Each encoding sets this flag, and
     * {@link #commitRestoredParts} clears it.
     */
    private volatile boolean encodedSinceRestore;

    /**
     * Whether a call has held the lock for too long. {@link OtherOwners} sets this flag after it has waited in vain, so
     * that its later commits do not wait for the same call. The next encoding clears it.
     */
    volatile boolean isStalled;

    /** The last transaction that has made a journaled call before the object was first saved; null for none. */
    private @Nullable Object callingTransaction;

    /** Selects a journal mode. */
    public interface Factory {
        CallJournal create(ObjectContext object, ChangeListener listener);
    }

    protected CallJournal(ObjectContext object, ChangeListener listener) {
        this.object = object;
        this.listener = listener;
        this.referred = new ReferredObjects(object);
        this.earlyReads = new EarlyReads(object);
        this.unsaved = new UnsavedState(object, this, listener);
    }

    // ---- calls

    /** Returns the means to log calls as redo records; null if this mode logs commands. */
    public @Nullable EffectLogging effects() {
        return null;
    }

    /** Logs, before a command, the changes that were made outside of journaled calls. */
    public void beforeCall(UndoLog log, int from) {}

    /** Returns the part number of a command's argument; 0 if it is no part of the state. May append a record. */
    public long numberOf(Object argument, UndoLog log) {
        return 0;
    }

    /**
     * Notes the end of an outermost call on the object.
     *
     * @param settled whether no enclosing call on another object can roll the call back
     * @return whether the call counts as a change
     */
    public abstract boolean callEnded(UndoLog log, int from, boolean settled);

    /** Notes the end of a journaled call within another call on the object. */
    public abstract void innerCallEnded(UndoLog log, int from, boolean settled);

    // ---- changes outside of journaled calls

    /**
     * Appends the changes that were made outside of journaled calls. The referred objects are only collected, so that
     * the caller can save them afterwards, as {@link ReferredObjects} does when it follows a chain of references.
     */
    public abstract void flush();

    /** As {@link #flush}, after saving the referred objects. */
    public abstract void save();

    /**
     * Commits the whole state and waits until it is durable, so that recovery skips all earlier records.
     *
     * @param savesReferred whether to save the referred objects first; otherwise the caller must save them
     */
    public final void commitWholeState(boolean savesReferred) {
        unsaved.pending().replaced();
        try {
            if (savesReferred) {
                save();
            } else {
                flush();
            }
            awaitDurable();
        } catch (StateCaptureException unsaveable) {
            // The earlier records stay in effect, and journaled calls fail with this reason.
            object.store().failed(object, unsaveable);
        }
    }

    /**
     * Commits the state that replayed commands have produced, in a class that now logs effects.
     *
     * @throws StateRecoveryException if that state cannot be saved, so that only the commands preserve it
     */
    public final void replaceCommands() {
        unsaved.pending().replaced();
        try {
            save();
        } catch (StateCaptureException unsaveable) {
            throw new StateRecoveryException(
                    object + " in store " + object.store() + " is not recovered: its journal has calls, the class now"
                            + " logs effects, and the result of those calls cannot be saved. To keep replaying them, set"
                            + " @Checkpointed(journal = JournalMode.CALLS). Or remove the cause: "
                            + unsaveable.getMessage(),
                    unsaveable);
        }
        awaitDurable();
    }

    // ---- the first save of the constructed state

    /**
     * Returns whether the object still awaits the first save of its constructed state. A <i>provisional</i> object
     * needs none: a container or a recovery has constructed it, and the application may replace it. Needs no lock.
     */
    public final boolean isOnlyConstructed() {
        return unsaved.baseline().isConstructed() && !object.isProvisional() && object.saves();
    }

    /** See {@code JournalOwner#calledIn}. */
    public final void calledIn(Object transaction) {
        callingTransaction = isOnlyConstructed() ? transaction : null;
    }

    final boolean hasCallIn(Object transaction) {
        return callingTransaction == transaction;
    }

    /**
     * Appends the constructed state of a referred object, unless the store has a state. Takes the lock.
     *
     * @return false if a call on the object is running, or may still be rolled back
     */
    final boolean trySaveConstructed() {
        MovableObject movable = MovableObject.of(object.lock());
        if (!isOnlyConstructed()) {
            return true;
        }
        if (movable != null) { // The object is in a shared store, and other processes must be excluded too.
            return movable.trySaveConstructed();
        }
        // If this thread holds the lock, it is within a call on the object, whose state may be inconsistent.
        return !object.lock().isHeldByCurrentThread() && betweenCalls(this::saveConstructedIfSettled);
    }

    /** Appends the constructed state if no enclosing call can roll the object back, and returns whether that is so. */
    private boolean saveConstructedIfSettled() {
        if (object.isSettled() && isOnlyConstructed()) {
            saveConstructed(this::flush);
        }
        return object.isSettled();
    }

    /**
     * Runs the given action to append the constructed state, unless a checkpoint exists. Reports a failure if the state
     * cannot be saved.
     */
    protected final void saveConstructed(Runnable append) {
        unsaved.adoptWrittenFile(); // A file that was written meanwhile counts as the first save.
        if (!unsaved.hasCheckpoint()) {
            try {
                append.run();
            } catch (StateCaptureException unsaveable) {
                unsaved.forgetSaved(); // The state no longer counts as constructed, so this is not tried again.
                object.store().failed(object, unsaveable);
            }
        }
    }

    // ---- rollbacks by other objects, locking and waiting

    /**
     * Commits the parts that the rollback of a failed call on another object has restored, before the caller sees the
     * failure. This object may have been encoded while that call was running, so the store may contain the rolled-back
     * changes. Takes the lock, and does not throw.
     */
    public final void commitRestoredParts() {
        if (!encodedSinceRestore || !object.saves() || object.hasReplicas()) {
            return;
        }
        try {
            boolean appended = betweenCalls(() -> {
                flush();
                referred.save(/* inOrder= */ false); // Their records follow this one, so they need their own wait.
                encodedSinceRestore = false;
                return true;
            });
            if (appended) {
                awaitDurable();
            }
        } catch (RuntimeException | VirtualMachineError failure) {
            object.store().failed(object, failure);
        }
    }

    /**
     * Runs an action with the object's lock, and returns its result; false if calls keep the lock busy. The parts that
     * the action reads do not count as handed out to a caller.
     */
    public final boolean betweenCalls(BooleanSupplier action) {
        return BetweenCalls.run(object.lock(), () -> unsaved.watchList().suspend(action));
    }

    /** Waits until all records of the object are durable. Needs no lock. */
    public final void awaitDurable() {
        object.store().storage().awaitDurable(object.log().last());
    }

    // ---- records

    /**
     * Encodes the unsaved changes. Either {@link #appended} or {@link UnsavedState#recordFailed} has to follow before
     * the lock is released.
     *
     * @throws StateCaptureException if a part cannot be saved
     */
    public EncodedCheckpoint encode() {
        beforeEncoding();
        return unsaved.encodeRecord();
    }

    /** Notes that the state is about to be encoded, for a record or a file. */
    public final void beforeEncoding() {
        // Write only on a change, because each commit runs this code and volatile writes are costly.
        if (!encodedSinceRestore) {
            encodedSinceRestore = true;
        }
        if (isStalled) {
            isStalled = false;
        }
    }

    /**
     * Checks that recovery would reproduce the state that is in memory. Applies only in verification mode, and only if
     * the journal mode logs effects.
     *
     * @param pending the record that is about to be appended; null if the call commits none
     */
    void verify(Object call, @Nullable EncodedCheckpoint pending) {}

    /**
     * Receives the object before it is recovered, so that the verification mode can note its unset transient fields.
     */
    public void constructed(Object self) {}

    /** Notes that a record has been appended to the journal, and ends at the given position. */
    public void appended(EncodedCheckpoint record, long position) {
        unsaved.recordAppended(record, position);
    }

    // ---- checkpoint files

    /**
     * Continues from a recovered state, whose parts the table knows.
     *
     * @param file the checkpoint that the state was read from, if any
     * @param inJournal whether that checkpoint is older than the recovered state
     */
    public void resume(GraphDecoding decoding, @Nullable StoredCheckpoint file, long position, boolean inJournal) {
        buildOn(file);
        unsaved.resumeAt(position, inJournal);
    }

    /**
     * Returns whether the journal must contain everything that is in the next file, so that recovery can use the
     * journal if the file is damaged.
     */
    public boolean backsFiles() {
        return false;
    }

    /**
     * Commits all changes, and returns the position of the object's last record. Called before encoding a file that the
     * journal {@linkplain #backsFiles backs}.
     */
    public long commitBeforeFile() {
        save();
        return object.log().last();
    }

    /** Returns whether the records since the last file are so many that another is due. */
    public boolean needsFile() {
        return false;
    }

    /** Returns whether the object may skip checkpoint files, and rely on compaction to move its records into a pack. */
    public abstract boolean allowsPacking();

    /**
     * Returns whether a file should be written before compaction, which would otherwise have to carry over or merge a
     * lot of data.
     */
    public abstract boolean isCostlyToCompact();

    public final @Nullable StoredCheckpoint newestFile() {
        return newestFile;
    }

    /** Sets the file that the next one may build on. */
    public final void buildOn(@Nullable StoredCheckpoint file) {
        newestFile = file;
        if (file != null && file.header().isFull()) {
            unsaved.volume().stateBytes(file.snapshot().bytes());
        }
    }

    // ---- replicas

    /** Swaps the states of two objects whose replicas have changed places. The caller holds both locks. */
    public void exchange(CallJournal other) {
        assert object.isLocked() && other.object.isLocked();
        UnsavedState own = unsaved;
        adopt(other.unsaved);
        other.adopt(own);
    }

    private void adopt(UnsavedState state) {
        unsaved = state;
        state.moveTo(object, this, listener);
    }

    /** Discards all information about the state of a standby, which is about to receive a new state. */
    public void forgetState() {
        unsaved.retire();
        unsaved = new UnsavedState(object, this, listener);
    }

    // ---- collaborators, for any thread

    public final ObjectContext object() {
        return object;
    }

    public final UnsavedState unsaved() {
        return unsaved;
    }

    public final CommitView forCommit() {
        return unsaved;
    }

    public final CheckpointView forCheckpoint() {
        return unsaved;
    }

    public final ReferredObjects referred() {
        return referred;
    }

    public final EarlyReads earlyReads() {
        return earlyReads;
    }

    final ChangeListener listener() {
        return listener;
    }

    @Override
    public final String toString() {
        return object.toString();
    }
}
