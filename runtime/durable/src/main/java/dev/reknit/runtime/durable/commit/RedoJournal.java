package dev.reknit.runtime.durable.commit;

import dev.reknit.runtime.durable.changes.CallChanges;
import dev.reknit.runtime.durable.changes.ChangeListener;
import dev.reknit.runtime.durable.changes.CommitView;
import dev.reknit.runtime.durable.changes.EncodedCheckpoint;
import dev.reknit.runtime.durable.context.ObjectContext;
import dev.reknit.runtime.durable.format.StoredCheckpoint;
import dev.reknit.runtime.encoding.read.GraphDecoding;
import dev.reknit.runtime.journal.ObjectLog;
import dev.reknit.runtime.journal.commands.EffectLogging;
import dev.reknit.runtime.journal.records.CommitRecord;
import dev.reknit.runtime.journal.records.JournaledMethod;
import dev.reknit.runtime.state.ChangedObjects;
import dev.reknit.runtime.state.Scope;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.state.VerificationMode;
import dev.reknit.runtime.store.StoreException;
import java.lang.reflect.Field;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Journals the effects of calls on one durable object. Guarded by the object's lock, except for {@link #compensate}.
 *
 * <p>The redo records of an object form a chain without gaps: each applies to the state as of the previous one. No
 * record is ever cancelled, and a checkpoint file has the state as of one of them. So recovery can start at any
 * retained file, and reaches the same state.
 *
 * <p>A journaled call begins with {@code open}. When its body has returned, its scope calls {@code commit}, which
 * appends the record while a failure can still roll the call back. {@link #callEnded} follows if it is the outermost
 * call on the object. The {@link RedoCall} waits for the fsync after the scope has ended.
 */
public final class RedoJournal extends CallJournal implements EffectLogging {
    private final ObjectLog objectLog;
    private final Commit commit;

    /** The running call, or else the last call. The thread that made the last call can reuse the instance. */
    private @Nullable RedoCall currentCall;

    /** Whether the last {@code commit} has written a record; {@link #callEnded} returns it. */
    private boolean lastCallChanged;

    private long callCount;

    /** The transient fields that the constructor has left unset; known only in the verification mode. */
    private Set<Field> unsetTransients = Set.of();

    public RedoJournal(ObjectContext object, ChangeListener listener) {
        super(object, listener);
        this.objectLog = object.log();
        this.commit = new Commit(object.store().storage());
        commit.add(this);
    }

    @Override
    public boolean replaysCalls() {
        return false;
    }

    @Override
    public long count() {
        return callCount;
    }

    @Override
    public EffectLogging effects() {
        return this;
    }

    // ---- calls

    @Override
    public RedoCall open(JournaledMethod method, Scope scope, UndoLog log, boolean waits) {
        assert object().isLocked();
        objectLog.checkOpen(method);
        objectLog.checkWritable(method);
        RedoCall call = currentCall;
        if (call == null || !call.isReusableFor(scope)) {
            call = new RedoCall(object(), referred(), this, scope, log);
            currentCall = call;
        }
        call.begin(method, waits);
        if (method.isAwaitedByReaders()) {
            earlyReads().beginsAwaited(); // A read without the lock is now reported as overlapping this call.
        }
        log.beginRedo(this);
        return call;
    }

    @Override
    public void commit(UndoLog log, int from) {
        RedoCall call = Objects.requireNonNull(currentCall);
        JournaledMethod method = call.method();
        unsaved().collect(log, from);
        if (unsaved().callChanges().metForeign()) {
            AliasedParts.refuseChanged(method, log, from);
        }
        try {
            lastCallChanged = write(/* flags= */ 0, method.label(), call.storedArguments(), /* savesReferred= */ true);
        } catch (StoreException unwritten) {
            throw objectLog.notMade(method, unwritten);
        } catch (VirtualMachineError exhausted) {
            // The call is rolled back, but the journal may have its record. So the next record has the whole state.
            unsaved().pending().replaced();
            throw exhausted;
        }
        if (lastCallChanged) {
            object().lock().changed();
            unsaved().pending().markFileStale(); // The next checkpoint has to write a file.
        }
        if (unsaved().callChanges().metForeign()) { // The call may have changed parts of other durable objects.
            OtherOwners.commitAfter(method, unsaved(), log, from);
        }
        callCount++;
        // A call without changes waits until the earlier records are durable, since its result may depend on them.
        long position = objectLog.last();
        call.committed(position);
        if (method.isAwaitedByReaders()) {
            earlyReads().willAwait(position); // Until that is durable, readers wait for it or are reported.
        }
    }

    /**
     * Returns whether the call has changed the object. If the call has committed to the journal, that is known already.
     * The changes of any other call are read now, and left for the next record or file.
     */
    @Override
    public boolean callEnded(UndoLog log, int from, boolean settled) {
        if (log.isCommitted()) {
            return lastCallChanged;
        }
        boolean any = unsaved().callChanges().readOutermost(CallChanges.Source.ORDINARY, log, from);
        if (any) {
            unsaved().pending().markUnlogged(); // A crash would lose these changes.
        }
        return any;
    }

    /**
     * Handles the end of an inner call. Only reached by a call that has thrown, and whose changes are kept because of
     * {@code skipOn}.
     */
    @Override
    public void innerCallEnded(UndoLog log, int from, boolean settled) {
        unsaved().callChanges().readSoFar(to -> log.changedSince(from, to));
    }

    @Override
    public Runnable compensate(UndoLog log, Consumer<ChangedObjects> restored) {
        return new Compensation(this, log, restored);
    }

    @Override
    public void compensationFailed() {
        unsaved().pending().lostUnknown();
    }

    // ---- records

    @Override
    public void flush() {
        write(/* flags= */ 0, Commit.NONE, Commit.NONE, /* savesReferred= */ false);
    }

    @Override
    public void save() {
        write(/* flags= */ 0, Commit.NONE, Commit.NONE, /* savesReferred= */ true);
    }

    /**
     * Writes the pending changes as a record, and returns false if none was needed.
     *
     * @param savesReferred whether to save the never-saved durable objects that the state refers to first; false only
     *     for {@link #flush}, which leaves that to its caller
     */
    private boolean write(int flags, byte[] label, byte[] arguments, boolean savesReferred) {
        Map<CommitView, List<Object>> moved = Map.of();
        try {
            commit.encode();
            if (label.length > 0) { // Only the record of a call has a label.
                commit.verify(Objects.requireNonNull(currentCall).method());
            }
            if (flags == 0 && arguments.length == 0 && commit.isEmpty()) {
                commit.skip();
                return false;
            }
            if (object().isMovable()) {
                moved = AliasedParts.refuseShared(
                        label.length > 0 ? Objects.requireNonNull(currentCall).method() : "A call", unsaved());
            }
            if (savesReferred) {
                referred().save(/* inOrder= */ true);
            }
            commit.append(flags, label, arguments);
        } catch (Throwable failure) {
            commit.abandon();
            throw failure;
        }
        commit.appended();
        AliasedParts.release(moved);
        AliasedParts.reportShared(unsaved()); // Warns of new parts that another durable object has too.
        return true;
    }

    @Override
    public EncodedCheckpoint encode() {
        // A file that was written since the last record becomes the state on which this record builds.
        if (unsaved().baseline().hasWrittenFile() && backsFiles()) {
            unsaved().adoptWrittenFile();
        }
        return super.encode();
    }

    @Override
    void verify(Object call, @Nullable EncodedCheckpoint pending) {
        CommitVerification.check(call, forCommit(), unsetTransients, pending);
    }

    @Override
    public void constructed(Object self) {
        if (VerificationMode.isOn()) {
            unsetTransients = VerificationMode.unsetTransients(self);
        }
    }

    @Override
    public void appended(EncodedCheckpoint record, long position) {
        try {
            // New parts may have been arguments, which the caller still holds and can change.
            unsaved().watchList().addNewParts(record);
        } finally {
            super.appended(record, position); // The record is in the journal, even if the above fails.
        }
    }

    // ---- checkpoint files

    @Override
    public void resume(GraphDecoding decoding, @Nullable StoredCheckpoint file, long position, boolean inJournal) {
        decoding.resumeEdits(unsaved().table()); // Lets records hold only the edits of large collections.
        super.resume(decoding, file, position, inJournal);
        if (inJournal) { // The records after the newest file have changes that the next file needs.
            unsaved().pending().markFileStale();
        }
    }

    /**
     * Returns whether each change must reach the journal before a file, so that the chain of records has no gap. That
     * is so if the object is in the journal already, or has journaled methods and a stored state.
     */
    @Override
    public boolean backsFiles() {
        ObjectContext object = object();
        return objectLog.number() != 0
                || (!object.type().methods().isEmpty() && object.store().hasAnythingOf(object.identity()));
    }

    @Override
    public long commitBeforeFile() {
        save();
        StoredCheckpoint previous = newestFile();
        long baselinePosition = unsaved().baseline().position();
        boolean needsNewPosition = baselinePosition != objectLog.last() // The baseline is not the last record.
                || (previous != null && previous.position() >= baselinePosition); // A file has that position already.
        if (needsNewPosition || object().store().storage().isArchived()) {
            // The flag forces a record even without changes, which gives the file a position of its own. It also tells
            // a restore from an archived journal that a file had this state.
            write(CommitRecord.BEFORE_FILE, Commit.NONE, Commit.NONE, /* savesReferred= */ true);
        }
        return objectLog.last();
    }

    @Override
    public boolean needsFile() {
        return unsaved().volume().needsCheckpoint(object().store().isOfOneObject());
    }

    @Override
    public boolean allowsPacking() {
        return true;
    }

    /**
     * Returns whether the object is not packed and has large changes. Writing such changes from the live object is
     * cheaper than merging them during compaction.
     */
    @Override
    public boolean isCostlyToCompact() {
        return unsaved().volume().isLarge() && !listener().isPacked();
    }
}
