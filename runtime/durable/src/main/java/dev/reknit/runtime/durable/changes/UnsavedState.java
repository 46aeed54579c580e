package dev.reknit.runtime.durable.changes;

import dev.reknit.StateCaptureException;
import dev.reknit.runtime.durable.context.ObjectContext;
import dev.reknit.runtime.durable.context.ObjectState;
import dev.reknit.runtime.durable.format.EncodedRecords;
import dev.reknit.runtime.encoding.write.GraphEncoding;
import dev.reknit.runtime.encoding.write.GraphWalk;
import dev.reknit.runtime.encoding.write.ObjectTable;
import dev.reknit.runtime.state.CopyRules;
import dev.reknit.runtime.state.Marked;
import dev.reknit.runtime.state.StateParts;
import dev.reknit.runtime.state.StateRoots;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.state.VerificationMode;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The changes of one durable object that its store does not have yet. This class runs the detection mechanisms of the
 * package in the right order, and encodes the {@link PendingChanges} that they find.
 *
 * <p>The {@link #table} numbers the parts. Writes to tracked parts are reported by the undo log, or to the
 * {@code written} methods. Untracked parts must be compared with their fingerprints in the table. A difference goes to
 * {@code pending.found} if a save follows anyway, or else to {@code pending.foundOutside}, which also arranges a save.
 * To <i>verify</i> a record or file is to compare its bytes with the live parts later. An <i>audit</i> compares the
 * tracked parts too, to find writes by reflection.
 *
 * <p>The <i>baseline</i> is the last saved state, on which the next record builds; it is <i>constructed</i> while the
 * store has nothing of the object. A change is <i>unlogged</i> if a crash would lose it, and the last file is
 * <i>stale</i> if it lacks a change. A set of changes that is not <i>known</i> stands for the whole state.
 *
 * <p>The object's journal owns this state, and guards it by the object's lock, unless stated otherwise. The steps are:
 *
 * <ol>
 *   <li>After recovery, {@link #resumeAt} sets the {@link Baseline}, if the next save can be incremental.
 *       {@link #startTracking} follows.
 *   <li>A call that logs effects runs {@link #collect} after its body. A command runs {@link #compareBeforeCall} before
 *       its body, since its replay must start from the same state. A transaction uses the {@link CommitView}.
 *   <li>A record takes {@link #encodeRecord}, then {@link #recordAppended} or {@link #recordFailed}, under one hold of
 *       the lock. A checkpoint file takes the steps of the {@link CheckpointView}.
 * </ol>
 */
public final class UnsavedState implements CommitView, CheckpointView, ObjectTable.Listener {
    /** The number of bytes of a file that are verified in one step, while calls wait. */
    private static final int VERIFIED_BYTES = 1 << 16;

    /** The number of strong references that the table drops in one step. */
    private static final int RELEASED_REFERENCES = 1 << 12;

    private final StateBinding binding;
    private final ObjectTable table = new ObjectTable(this);
    private final PendingChanges pending;
    private final WatchList watchList;
    private final CallChanges callChanges;
    private final DurableParts parts;
    private final PendingVerifications verifications;
    private final ReflectedWrites reflected;
    private final LogVolume volume = new LogVolume();

    /** The buffers of the last record, unless they are large. They are overwritten only after it is verified. */
    private @Nullable EncodedCheckpoint reusableRecord;

    /** False until the first record, whose buffers are not kept: an object may be loaded for just one call. */
    private boolean hasEncodedRecord;

    /** The last part number before the record in progress. Between records, no part is {@linkplain #isNew new}. */
    private long numberedBefore = Long.MAX_VALUE;

    /** Whether the last search for shared parts found some of them unreachable. */
    private boolean skippedUnreachableShared;

    private @Nullable GivenParts given;

    /** Null until a part moves. */
    private @Nullable SharedParts sharedParts;

    /** Null unless other processes change the object too. */
    private @Nullable ForeignChanges foreignChanges;

    private final ClosedState closed = new ClosedState();

    public UnsavedState(ObjectContext object, JournalMode mode, ChangeListener listener) {
        binding = new StateBinding(object, mode, listener);
        pending = new PendingChanges(table.changeTracker(), binding);
        watchList = new WatchList(table, binding);
        callChanges = new CallChanges(table, pending, watchList);
        parts = new DurableParts(table, pending, binding, watchList);
        verifications = new PendingVerifications(pending, binding);
        reflected = new ReflectedWrites(table, pending, verifications, watchList, binding);
        table.allow(object.types());
    }

    /**
     * Builds on a recovered state, whose parts the table knows.
     *
     * @param inJournal whether the newest file has an older state
     */
    public void resumeAt(long position, boolean inJournal) {
        assert object().isLocked();
        pending.recoveredAt(position, inJournal);
    }

    /** Starts tracking the objects that the constructor or replayed calls created. */
    public void startTracking(Object self) {
        assert object().isLocked();
        pending.forgetUnlogged(); // The replayed calls are in the journal.
        boolean mayHaveUnsavedParts = !hasCheckpoint() || !pending.changed().isEmpty() || !table.isSaved(self);
        if (mayHaveUnsavedParts) {
            trackUnsaved(self);
        }
        table.release(); // Holds the parts weakly from now on.
        table.fingerprintNew(); // Takes the first fingerprints.
    }

    /**
     * Starts tracking the unsaved parts. Only an encoding finds and numbers parts, so this runs one and discards the
     * bytes. The table then takes those parts for saved, which has to be undone.
     */
    private void trackUnsaved(Object self) {
        long lastNumberBefore = table.last();
        GraphEncoding encoding = new GraphEncoding(table, (type, bytes, length) -> {}, !hasCheckpoint());
        try {
            encoding.root(self);
            pending.changed().writeTo(encoding, /* keepsOrder= */ true);
        } catch (StateCaptureException unsaveable) {
            // The first checkpoint reports the failure. The parts that were not reached stay untracked.
        }
        if (!hasCheckpoint()) {
            table.beginAnew(); // Marks all parts as unsaved again.
            encoding.written().forEach(table::expect); // Takes the fingerprints that an audit compares with.
        } else {
            table.forget(encoding.written(), lastNumberBefore); // Marks the newly numbered parts as unsaved again.
        }
    }

    @Override
    public void close() {
        reflected.close();
    }

    /** Notes that the stored state is deleted, so that no change to a part can be lost. Any thread. */
    public void deleted() {
        closed.deleted();
        table.changeTracker().endFinalState();
    }

    // ---- reports of write barriers, on any thread

    @Override
    public void written(Object object) {
        if (!isApplyingForeignRecord() && !isOutsideClosedState(object)) {
            pending.outsideWrites().add(object);
            changedOutside();
        }
    }

    @Override
    public boolean written(Object collection, @Nullable Object key) {
        if (isApplyingForeignRecord()) {
            return true;
        }
        if (isOutsideClosedState(collection)) {
            return false;
        }
        boolean added = pending.outsideWrites().add(collection, key);
        if (added) {
            changedOutside();
        }
        return added;
    }

    @Override
    public void sharedWritten(Object part) {
        if (!isClosed()) {
            pending.outsideWrites().addShared(part);
            changedOutside();
        }
    }

    private boolean isApplyingForeignRecord() {
        return foreignChanges != null && foreignChanges.isAppliedByThisThread();
    }

    private boolean isOutsideClosedState(Object part) {
        return isClosed() && closed.lacks(object(), table.changeTracker(), part);
    }

    private void changedOutside() {
        pending.drift().markDiverged();
        binding.listener().changedOutside();
    }

    @Override
    public void handedOut(Object part) {
        watchList.addRead(part);
    }

    @Override
    public void numbered(Object part) {
        parts.numbered(part);
    }

    @Override
    public void reordered(Object hashTable) {
        binding.mode().reordered(hashTable);
    }

    @Override
    public void rolledBackByAnother() {
        binding.listener().rolledBackByAnother();
    }

    @Override
    public void rollbackFailed() {
        drift().markDiverged(); // A standby gets a new copy of the state.
        object().abandon();
    }

    @Override
    public boolean allowsTakeover() {
        return true;
    }

    @Override
    public boolean isClosed() {
        return object().state() == ObjectState.CLOSED;
    }

    @Override
    public boolean allowsFallbacks() {
        return VerificationMode.allowsFallbacks(object().store().environment());
    }

    // ---- comparisons of untracked parts
    //
    // They differ in when they run and in what they can afford:
    //   compareIfSmall      before a call         all untracked parts, if they are few and small (comparesLittle)
    //   compareBeforeCall   before a call         the watch list, which has the parts that callers have recently held
    //   compareAfterCall    before a commit       both of the above
    //   compareWhileIdle    on a timer            the watch list
    //   compareEvictedStep  on a timer, in steps  all untracked parts, once the watch list has had to evict one
    // A held object that has no number cannot be compared. It may be a new part, which only an encoding shows.

    @Override
    public boolean betweenCalls(BooleanSupplier action) {
        return BetweenCalls.run(object().lock(), () -> watchList.suspend(action));
    }

    /** Collects the changes of a journaled call that is about to commit, whose entries begin at {@code from}. */
    public void collect(UndoLog log, int from) {
        callChanges.read(CallChanges.Source.ORDINARY, log, from);
        // Verify the record first, because that takes the fingerprints that are compared next.
        verifications.verifyRecord(pending.found);
        compareAfterCall(pending.found);
        given(log, from, /* commits= */ true);
        StateRoots.arguments(log).clear();
    }

    @Override
    public boolean compareAfterCall(Consumer<Object> changed) {
        assert object().isLocked();
        boolean hasJoinedThreads = parts.takeJoined();
        if (hasJoinedThreads) { // The call has waited for other threads, which may have written anything.
            // Of an array, only the elements that this thread has written may be known.
            table.compare(part -> !part.getClass().isArray() && pending.isKnownToBeChanged(part), changed);
            reflected.auditNow(changed);
        } else {
            compareAllIfSmall(changed);
        }
        watchList.compareArguments(/* byCall= */ true, changed);
        watchList.scheduleIfEvicted();
        boolean holdsUnnumbered = watchList.hasHandedOut() && compareHandedOut(/* byCall= */ true, changed);
        return holdsUnnumbered && pending.mayHaveNewParts();
    }

    /** Compares all untracked parts if they are few and small, and notifies the listener of changes. */
    public void compareIfSmall() {
        assert object().isLocked();
        compareAllIfSmall(pending.foundOutside);
    }

    private void compareAllIfSmall(Consumer<Object> changed) {
        if (table.compares() && table.comparesLittle()) {
            table.compareBeforeCall(changed); // Skips unsaveable parts, which suits the end of a call too.
        }
    }

    /**
     * Finds the changes since the last call that are cheap to find, and notifies the listener.
     *
     * @return whether a caller holds an unnumbered object, which may be a new part
     */
    public boolean compareBeforeCall() {
        assert object().isLocked();
        verifications.advance(VERIFIED_BYTES);
        watchList.compareArguments(/* byCall= */ true, pending.foundOutside);
        watchList.scheduleIfEvicted();
        return compareHandedOutBeforeCall();
    }

    private boolean compareHandedOutBeforeCall() {
        boolean holdsUnnumbered =
                watchList.hasHandedOut() && compareHandedOut(/* byCall= */ true, pending.foundOutside);
        if (holdsUnnumbered) {
            pending.markPossiblyUnlogged();
        }
        return holdsUnnumbered;
    }

    @Override
    public void compareWhileIdle() {
        assert object().isLocked();
        List<Object> differing = new ArrayList<>();
        if (!binding.mode().replaysCalls()) {
            verifications.verifyRecord(differing::add);
        }
        watchList.compareArguments(/* byCall= */ false, differing::add);
        boolean holdsUnnumbered = compareHandedOut(/* byCall= */ false, differing::add);
        differing.forEach(pending.found);
        // An unnumbered object can be a part only if the state has changed since it was saved.
        if (!differing.isEmpty() || (holdsUnnumbered && pending.mayHaveNewParts())) {
            pending.markUnlogged();
            binding.listener().changedOutside();
        }
    }

    @Override
    public boolean compareEvictedStep() {
        assert object().isLocked();
        if (!binding.mode().replaysCalls()) {
            verifications.verifyRecord(pending.foundOutside);
        }
        return watchList.compareEvictedStep(pending);
    }

    @Override
    public void forgetEvicted() {
        watchList.forgetEvicted();
    }

    /** Compares the parts that callers have obtained, and returns whether one of the held objects is unnumbered. */
    boolean compareHandedOut(boolean byCall, Consumer<Object> changed) {
        adoptWrittenFile(); // The newest saved state counts.
        return watchList.compareHandedOut(byCall, changed, pending::foundUnchanged);
    }

    /** Takes the writes that other threads have reported, and verifies the last record. */
    private void gatherOutsideWrites() {
        pending.drainOutsideWrites();
        skippedUnreachableShared = false;
        Object self = pending.outsideWrites().hasShared() ? object().object() : null;
        if (self != null) {
            skippedUnreachableShared = sharedParts().resolve(self);
        }
        verifications.verifyRecord(pending.found);
    }

    // ---- journal records

    /**
     * Encodes the changes since the {@link Baseline}.
     *
     * @throws StateCaptureException if a part cannot be saved; the changes stay pending
     */
    public EncodedCheckpoint encodeRecord() {
        EncodedCheckpoint record = encodeReported();
        List<Object> edited = given == null ? List.of() : given.takeEdits(record, reflected);
        if (edited.isEmpty()) {
            return record;
        }
        discardRecord(/* whole= */ false, record.encoding());
        edited.forEach(pending.found);
        return encodeReported();
    }

    @Override
    public boolean given(UndoLog log, int from, boolean commits) {
        if (StateRoots.arguments(log).isEmpty()) {
            return false;
        }
        given = given == null ? new GivenParts(table) : given;
        return given.add(log, from, commits, reflected, pending);
    }

    private EncodedCheckpoint encodeReported() {
        assert object().isLocked();
        gatherOutsideWrites();
        if (hasCheckpoint()) {
            reflected.beforeRecord();
        }
        numberedBefore = table.last();
        Object self = Objects.requireNonNull(object().object());
        boolean whole = chooseWholeRecord();
        EncodedCheckpoint record = beginRecord(whole);
        GraphEncoding encoding = record.encoding();
        // A merge of checkpoints must keep the parts that this record refers to.
        table.gatherReferred(true, given == null ? null : given.beginRecord());
        UndoLog paused = UndoLog.pause();
        try {
            long root = encoding.root(self);
            if (!whole) {
                boolean keepsOrder = binding.mode().replaysCalls();
                pending.onlyInFile().writeTo(encoding, keepsOrder);
                pending.changed().writeTo(encoding, keepsOrder);
            } else if (foreignChanges != null && !baseline().isConstructed()) {
                foreignChanges.reserveNumbers(encoding);
            }
            encoding.finish();
            return record.finished(root, whole ? 0 : baseline().position());
        } catch (Throwable failure) {
            discardRecord(whole, encoding);
            Object unsaveable = encoding.refused();
            if (whole || unsaveable == null || has(unsaveable)) {
                throw failure;
            }
            // The unsaveable part is no longer in the state, so saving the whole state can succeed.
            pending.changedAnything();
            return encodeReported();
        } finally {
            UndoLog.resume(paused);
            table.gatherReferred(false, /* listener= */ null);
        }
    }

    /** Decides whether the next record has the whole state, instead of the changes. */
    private boolean chooseWholeRecord() {
        // A packed object gets no files, so an occasional whole record limits what its recovery has to read.
        if (volume.needsImage()
                && !pending.changed().isEmpty()
                && binding.listener().isPacked()) {
            pending.changedAnything();
        }
        return !hasCheckpoint()
                || !pending.changed().isKnown()
                || !pending.onlyInFile().isKnown();
    }

    private EncodedCheckpoint beginRecord(boolean whole) {
        if (!whole && reusableRecord != null) {
            reusableRecord.restart();
            return reusableRecord;
        }
        EncodedRecords records = new EncodedRecords();
        EncodedCheckpoint fresh =
                new EncodedCheckpoint(records, GraphEncoding.forLog(table, records, whole, object().lock()));
        reusableRecord = whole || !hasEncodedRecord ? null : fresh;
        hasEncodedRecord = true;
        return fresh;
    }

    /** Notes that an appended record ends at a position. An empty record has the position of the baseline. */
    public void recordAppended(EncodedCheckpoint record, long position) {
        assert object().isLocked();
        numberedBefore = Long.MAX_VALUE;
        boolean hasContents = position != baseline().position();
        if (hasContents) {
            volume.addRecord(record, binding.listener());
            if (!baseline().isConstructed()) { // Saving the constructed state is no change that needs a file.
                pending.markFileStale();
            }
            baseline().logged(position);
        }
        watchList.clearCandidates(); // The encoding has numbered every new part.
        if (volume.favorsFullCheckpoint()) {
            pending.forgetLoggedParts();
        }
        GraphEncoding encoding = record.encoding();
        pending.committed(encoding.written());
        if (foreignChanges != null) {
            foreignChanges.appended(record);
        }
        encoding.logged(); // Later records may build on this one.
        if (!encoding.isReusable()) {
            reusableRecord = null;
        }
        verifications.setRecord(encoding.verifier(record.records().objects())); // To be verified later.
    }

    @Override
    public void recordFailed(EncodedCheckpoint record) {
        discardRecord(/* whole= */ record.base() == 0, record.encoding());
    }

    private void discardRecord(boolean whole, GraphEncoding encoding) {
        assert object().isLocked();
        numberedBefore = Long.MAX_VALUE;
        if (whole) { // The encoding has made the table forget which parts the baseline has.
            baseline().detach();
        }
        if (skippedUnreachableShared) {
            pending.changedAnything(); // The rollback may make those parts reachable again.
        }
        reusableRecord = null;
        encoding.discard();
    }

    /**
     * Notes that the last record was cancelled by an abort record, so that the next one takes its place.
     *
     * @param base the position that it built on
     * @param contents the parts that it had
     */
    public void recordVoided(long base, ChangedParts contents) {
        assert object().isLocked();
        baseline().moveTo(base);
        table.forgetEdits();
        pending.restored(contents);
    }

    /** Discards the baseline, so that the next record or file contains the whole state. */
    public void forgetSaved() {
        assert object().isLocked();
        table.beginAnew();
        baseline().moveTo(Baseline.NONE);
    }

    // ---- checkpoint files

    @Override
    public boolean mayHaveChanged() {
        return pending.isFileStale()
                || pending.outsideWrites().hasUnknown()
                || verifications.hasFile()
                || !pending.outsideWrites().isEmpty()
                || table.compares();
    }

    @Override
    public boolean auditFindsChanges(boolean isFinal) {
        return object().isReady()
                && !object().lock().isHeldByCurrentThread()
                && betweenCalls(() -> {
                    reflected.beforeFile(isFinal);
                    return mayHaveChanged();
                });
    }

    @Override
    public boolean isAlwaysAudited() {
        return reflected.isSuspect();
    }

    @Override
    public boolean findChanges(boolean isFinal, boolean logsFirst) {
        assert object().isLocked();
        adoptWrittenFile();
        gatherOutsideWrites();
        verifications.verifyFile(/* bytes= */ Long.MAX_VALUE, pending.found); // Whatever finishFileStep has left.
        reflected.beforeFile(isFinal); // The audit, if one is due.
        new FileComparison(table, pending, watchList).compareUntracked(logsFirst);
        return pending.isFileStale();
    }

    @Override
    public ChangedParts takeForFile() {
        assert object().isLocked();
        ChangedParts taken = pending.takeForFile();
        table.forgetReferred();
        volume.reset();
        if (foreignChanges != null) {
            foreignChanges.forgetParts();
        }
        return taken;
    }

    @Override
    public EncodedCheckpoint beginFile(boolean whole) {
        EncodedRecords records = new EncodedRecords();
        return new EncodedCheckpoint(records, GraphEncoding.forFile(table, records, whole, object().lock()));
    }

    @Override
    public void encodeFile(
            EncodedCheckpoint file, Object self, @Nullable ChangedParts changes, long base, boolean inJournal) {
        assert object().isLocked();
        new FileContents(this, verifications).encode(file, self, changes, base, inJournal, foreignChanges);
    }

    @Override
    public void fileWritten(long position) {
        baseline().fileWritten(position);
    }

    /** If a checkpoint file was written since the last call, makes it the baseline for further changes. */
    public void adoptWrittenFile() {
        assert object().isLocked();
        if (baseline().hasWrittenFile()) {
            pending.fileAdopted();
            boolean isAheadOfJournal = baseline().adoptFile();
            table.fileWritten(isAheadOfJournal);
        }
    }

    @Override
    public void fileFailed(ChangedParts taken, List<Object> encoded) {
        assert object().isLocked();
        pending.fileFailed(taken, encoded);
        verifications.setFile(null);
        table.forgetEdits(encoded);
    }

    @Override
    public boolean finishFileStep() {
        assert object().isLocked();
        if (!verifications.hasFile()) {
            return table.release(RELEASED_REFERENCES); // Holds more parts weakly.
        }
        verifications.verifyFile(VERIFIED_BYTES, pending.foundOutside);
        return true;
    }

    // ---- other processes

    /**
     * Returns the means to apply the records of other processes.
     *
     * @param independent the classes whose unsaved fields do not depend on the state
     */
    public ForeignChanges foreign(Set<Class<?>> independent) {
        assert object().isLocked();
        if (foreignChanges == null) {
            foreignChanges = new ForeignChanges(this, verifications, independent);
        }
        return foreignChanges;
    }

    // ---- replicas

    /** Moves this state to another durable object. */
    public void moveTo(ObjectContext object, JournalMode mode, ChangeListener listener) {
        binding.moveTo(object, mode, listener);
    }

    /** Stops tracking, because the object is about to get another state. */
    public void retire() {
        assert object().isLocked();
        table.changeTracker().retire();
        binding.retire();
    }

    /**
     * Makes this standby's state the successor of the primary's, which is equal to it. The two states number their
     * parts differently, so nothing that the primary has saved can be built on, and the whole state is saved next.
     */
    public void succeed(UnsavedState primary) {
        assert object().isLocked();
        forgetSaved();
        pending.succeed(primary.pending);
    }

    /** Returns whether this replica alone was changed since {@link #markInSync}. Compares as much as a call does. */
    public boolean hasDiverged() {
        assert object().isLocked();
        verifications.advance(VERIFIED_BYTES);
        compareIfSmall();
        return compareHandedOutBeforeCall() || drift().hasDiverged();
    }

    /** Notes that the replicas are equal, unless a write is queued: its part may change again unreported. */
    public void markInSync() {
        assert object().isLocked();
        drift().markInSync();
        if (!pending.outsideWrites().isEmpty()) {
            drift().markDiverged();
        }
    }

    public ReplicaDrift drift() {
        return pending.drift();
    }

    // ---- queries

    @Override
    public boolean hasCheckpoint() {
        return baseline().isSaved();
    }

    @Override
    public boolean has(Object part) {
        assert object().isLocked();
        Object self = object().object();
        return self != null && table.reaches(self, part);
    }

    @Override
    public List<Object> having(List<Object> candidates) {
        assert object().isLocked();
        Object self = object().object();
        return self == null ? List.of() : new GraphWalk(table, self).find(candidates);
    }

    @Override
    public List<Object> remaining(List<Object> candidates) {
        Object self = object().object();
        return self == null ? List.of() : sharedParts().remaining(self, candidates);
    }

    @Override
    public void mayHaveLost(List<Object> parts) {
        boolean isIdle =
                object().lock().isHeldByCurrentThread() || !object().lock().isLocked();
        if (!(isIdle
                && object().object() instanceof Object self
                && betweenCalls(() -> sharedParts().releaseMoved(self, parts)))) {
            parts.forEach(this::sharedWritten);
        }
    }

    private SharedParts sharedParts() {
        if (sharedParts == null) {
            sharedParts = new SharedParts(this);
        }
        return sharedParts;
    }

    /** Returns whether each change of a tracked part reaches the pending changes. */
    boolean reportsAllChanges() {
        return hasCheckpoint() && !isAlwaysAudited() && !binding.mode().replaysCalls() && !object().hasReplicas();
    }

    @Override
    public boolean mayReferTo(Object durable) {
        return hasCheckpoint() && pending.changed().isKnown()
                ? watchList.suspend(() -> new ReferenceReader(table).leadsTo(pending.changed(), durable))
                : has(durable);
    }

    @Override
    public boolean mayHave(Object object) {
        return !hasCheckpoint() || table.isKnown(object);
    }

    @Override
    public boolean mayHaveChanged(Object copied) {
        return !hasCheckpoint() || (table.isKnown(copied) && table.isChanged(copied, /* otherwise= */ true));
    }

    @Override
    public boolean isNew(Object part) {
        return part instanceof Marked marked
                && !CopyRules.isCopied(part)
                && table.changeTracker().number(marked) > numberedBefore;
    }

    @Override
    public ObjectContext object() {
        return binding.object();
    }

    @Override
    public ObjectTable table() {
        return table;
    }

    @Override
    public PendingChanges pending() {
        return pending;
    }

    public Baseline baseline() {
        return pending.baseline();
    }

    @Override
    public WatchList watchList() {
        return watchList;
    }

    @Override
    public CallChanges callChanges() {
        return callChanges;
    }

    @Override
    public StateParts parts() {
        return parts;
    }

    @Override
    public LogVolume volume() {
        return volume;
    }

    @Override
    public String toString() {
        return object().toString();
    }
}
