package dev.reknit.runtime.durable.changes;

import dev.reknit.StateCaptureException;
import dev.reknit.runtime.durable.context.ObjectContext;
import dev.reknit.runtime.durable.context.ObjectState;
import dev.reknit.runtime.durable.format.EncodedRecords;
import dev.reknit.runtime.encoding.GraphEncoding;
import dev.reknit.runtime.encoding.ObjectTable;
import dev.reknit.runtime.state.CopyRules;
import dev.reknit.runtime.state.Keeper;
import dev.reknit.runtime.state.Marked;
import dev.reknit.runtime.state.StateParts;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.state.Verification;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The changes of one durable object that its store does not have yet. This class runs the detection mechanisms of the
 * package in the right order, and encodes the {@link PendingChanges} that they find:
 *
 * <ul>
 *   <li>For a journal record: {@link #encodeRecord}, then {@link #recordAppended} or {@link #recordFailed}, all under
 *       one hold of the lock.
 *   <li>For a checkpoint file: {@link #findChanges}, {@link #takeForFile} and {@link #encodeFile}. Calls continue while
 *       the file is written; {@link #fileWritten} or {@link #fileFailed} follows.
 * </ul>
 *
 * <p>Guarded by the object's lock, unless stated otherwise.
 */
public final class UnsavedState implements ObjectTable.Listener {
    /** The number of bytes of a file that are verified in one step, while calls wait. */
    private static final int VERIFIED_BYTES = 1 << 16;

    /** The number of strong references that the table drops in one step. */
    private static final int RELEASED_REFERENCES = 1 << 12;

    private final StateBinding binding;
    private final ObjectTable table = new ObjectTable(this);
    private final PendingChanges pending;
    private final WatchList watchList;
    private final CallChanges calls;
    private final DurableParts parts;
    private final PendingVerifications verifications;
    private final ReflectedWrites reflected;
    private final LogVolume volume = new LogVolume();

    /**
     * The buffers of the last record, unless they are large. The record is verified before the buffers are overwritten.
     */
    private @Nullable EncodedCheckpoint reusable;

    /**
     * Whether a record has been encoded. The buffers of the first record are dropped, because an object that is loaded
     * for one call would never reuse them.
     */
    private boolean hasEncodedRecord;

    /** The highest part number that was assigned before the record whose outcome is not yet known. */
    private long numberedBefore = Long.MAX_VALUE;

    /** Whether the last search for shared parts found some of them unreachable. */
    private boolean droppedShared;

    public UnsavedState(ObjectContext object, JournalMode mode, ChangeListener listener) {
        binding = new StateBinding(object, mode, listener);
        pending = new PendingChanges(table.keeper(), binding);
        watchList = new WatchList(table, binding);
        calls = new CallChanges(table, pending, watchList);
        parts = new DurableParts(table, pending, binding);
        verifications = new PendingVerifications(pending, binding);
        reflected = new ReflectedWrites(table, pending, verifications, watchList, binding);
        table.allow(object.types());
    }

    /** Returns the state whose parts a keeper tracks; null if they belong to no durable object. */
    public static @Nullable UnsavedState of(Keeper keeper) {
        return ObjectTable.listener(keeper) instanceof UnsavedState state ? state : null;
    }

    /**
     * Builds on a recovered state, whose parts the table knows.
     *
     * @param inJournal whether the newest file has an older state
     */
    public void resumeAt(long position, boolean inJournal) {
        pending.recoveredAt(position, inJournal);
    }

    /** Starts tracking the objects that the constructor or replayed calls created. */
    public void startTracking(Object self) {
        pending.forgetUnlogged(); // The replayed calls are in the journal.
        if (!hasCheckpoint() || !pending.changed().isEmpty() || !table.isSaved(self)) {
            trackUnsaved(self);
        }
        table.letGo();
        table.lookAtNew();
    }

    /** Starts tracking the unsaved parts by encoding them. The encoded bytes are discarded. */
    private void trackUnsaved(Object self) {
        long last = table.last();
        GraphEncoding encoding = new GraphEncoding(table, (type, bytes, length) -> {}, !hasCheckpoint());
        try {
            encoding.root(self);
            pending.changed().writeTo(encoding, true);
        } catch (StateCaptureException unsaveable) {
            // The first checkpoint reports the failure. The parts that were not reached stay untracked.
        }
        if (!hasCheckpoint()) {
            table.beginAnew();
            encoding.written().forEach(table::expect);
        } else {
            table.forget(encoding.written(), last);
        }
    }

    /** Stops the background work. Called by any thread. */
    public void close() {
        reflected.close();
    }

    // ---- reports of write barriers, on any thread

    @Override
    public void written(Object object) {
        pending.outsideWrites().add(object);
        changedOutside();
    }

    @Override
    public boolean written(Object collection, @Nullable Object key) {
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

    private void changedOutside() {
        pending.drift().strayed();
        binding.listener().changedOutside();
    }

    @Override
    public void handedOut(Object part) {
        watchList.addRead(part);
    }

    @Override
    public void reordered(Object hashTable) {
        binding.mode().reordered(hashTable);
    }

    @Override
    public void takenBackByAnother() {
        binding.listener().rolledBackByAnother();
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
        return Verification.allowsFallbacks(object().store().environment());
    }

    // ---- comparisons

    /**
     * Runs an action with the object's lock and returns its result; false if calls keep the lock busy. For any thread.
     */
    public boolean betweenCalls(BooleanSupplier action) {
        return BetweenCalls.run(object().lock(), () -> watchList.suspend(action));
    }

    /** Collects the changes of a journaled call that is about to commit, whose entries begin at {@code from}. */
    public void collect(UndoLog log, int from) {
        calls.read(CallChanges.Source.ORDINARY, log, from);
        // Verify the record first, because that takes the fingerprints that are compared next.
        verifications.verifyRecord(pending.found);
        compareAfterCall(pending.found);
    }

    /**
     * Compares the untracked parts that a call or an atomic unit may have changed through a reference that it obtained
     * earlier.
     *
     * @return whether a caller holds an object that may be a new part, which cannot be compared
     */
    public boolean compareAfterCall(Consumer<Object> changed) {
        if (parts.takeJoined()) {
            table.compare(pending::isKnownToBeChanged, changed);
            reflected.auditNow(changed);
        } else {
            compareIfSmall(changed);
        }
        watchList.compareArguments(true, changed);
        return watchList.hasHandedOut() && compareHandedOut(true, changed) && pending.mayHaveNewParts();
    }

    /** Compares all untracked parts if they are few and small, and notifies the listener of changes. */
    public void compareIfSmall() {
        compareIfSmall(pending.foundOutside);
    }

    private void compareIfSmall(Consumer<Object> changed) {
        if (table.compares() && table.comparesLittle()) {
            table.compareBeforeCall(changed);
        }
    }

    /**
     * Finds the changes that were made since the last call, using only the comparisons that are cheap enough to precede
     * a call, and notifies the listener.
     *
     * @return whether a caller holds an object that may be a new part
     */
    public boolean compareBeforeCall() {
        verifications.advance(VERIFIED_BYTES);
        watchList.compareArguments(true, pending.foundOutside);
        return compareHandedOutBeforeCall();
    }

    private boolean compareHandedOutBeforeCall() {
        boolean anyNew = watchList.hasHandedOut() && compareHandedOut(true, pending.foundOutside);
        if (anyNew) {
            pending.markPossiblyUnlogged();
        }
        return anyNew;
    }

    /** Compares the watched parts while the object is idle, and notifies the listener of changes. */
    public void compareWhileIdle() {
        List<Object> differing = new ArrayList<>();
        if (!binding.mode().replaysCalls()) {
            verifications.verifyRecord(differing::add);
        }
        watchList.compareArguments(false, differing::add);
        boolean anyNew = compareHandedOut(false, differing::add);
        differing.forEach(pending.found);
        // An unknown object can be a part only if the state has changed since it was saved.
        if (!differing.isEmpty() || (anyNew && pending.mayHaveNewParts())) {
            pending.markUnlogged();
            binding.listener().changedOutside();
        }
    }

    private boolean compareHandedOut(boolean byCall, Consumer<Object> changed) {
        adoptWrittenFile();
        return watchList.compareHandedOut(byCall, changed, pending::foundUnchanged);
    }

    /** Takes the writes that other threads have reported, and verifies the last record. */
    private void gather() {
        pending.drainOutsideWrites();
        droppedShared = false;
        Object self = pending.outsideWrites().hasShared() ? object().object() : null;
        if (self != null) {
            droppedShared = SharedParts.resolve(self, table, pending);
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
        gather();
        if (hasCheckpoint()) {
            reflected.beforeRecord();
        }
        numberedBefore = table.last();
        Object self = Objects.requireNonNull(object().object());
        if (volume.needsImage()
                && !pending.changed().isEmpty()
                && binding.listener().isPacked()) {
            pending.changedAnything();
        }
        boolean whole = !hasCheckpoint()
                || !pending.changed().isKnown()
                || !pending.underWay().isKnown();
        EncodedCheckpoint record = beginRecord(whole);
        GraphEncoding encoding = record.encoding();
        table.gatherReferred(true);
        UndoLog paused = UndoLog.pause();
        try {
            long root = encoding.root(self);
            if (!whole) {
                boolean keepsOrder = binding.mode().replaysCalls();
                pending.underWay().writeTo(encoding, keepsOrder);
                pending.changed().writeTo(encoding, keepsOrder);
            }
            encoding.finish();
            return record.finished(root, whole ? 0 : baseline().position());
        } catch (Throwable failure) {
            recordFailed(whole, encoding);
            Object unsaveable = encoding.refused();
            if (whole || unsaveable == null || has(unsaveable)) {
                throw failure;
            }
            // The unsaveable part is no longer in the state, so saving the whole state can succeed.
            pending.changedAnything();
            return encodeRecord();
        } finally {
            UndoLog.resume(paused);
            table.gatherReferred(false);
        }
    }

    private EncodedCheckpoint beginRecord(boolean whole) {
        if (!whole && reusable != null) {
            reusable.restart();
            return reusable;
        }
        EncodedRecords records = new EncodedRecords();
        EncodedCheckpoint fresh =
                new EncodedCheckpoint(records, GraphEncoding.forLog(table, records, whole, object().lock()));
        reusable = whole || !hasEncodedRecord ? null : fresh;
        hasEncodedRecord = true;
        return fresh;
    }

    /**
     * Notes that a record was appended to the journal and ends at a position. An empty record has the position of the
     * baseline.
     */
    public void recordAppended(EncodedCheckpoint record, long position) {
        numberedBefore = Long.MAX_VALUE;
        if (position != baseline().position()) {
            countAppended(record);
            if (!baseline().isConstructed()) {
                pending.markFileStale();
            }
            baseline().logged(position);
        }
        watchList.dropCandidates();
        if (volume.exceedsState()) {
            pending.forgetLoggedParts();
        }
        GraphEncoding encoding = record.encoding();
        pending.committed(encoding.written());
        encoding.logged();
        if (!encoding.isReusable()) {
            reusable = null;
        }
        verifications.setRecord(encoding.look(record.records().objects()));
    }

    private void countAppended(EncodedCheckpoint record) {
        if (record.base() == 0) {
            if (binding.listener().isPacked()) {
                volume.reset();
            }
            volume.image(record.records().chunkBytes());
        }
        volume.add(1, record.records().chunkBytes());
    }

    /** Notes that an encoded record is not in the journal, or has no effect there. */
    public void recordFailed(EncodedCheckpoint record) {
        recordFailed(record.base() == 0, record.encoding());
    }

    private void recordFailed(boolean whole, GraphEncoding encoding) {
        numberedBefore = Long.MAX_VALUE;
        if (whole) {
            baseline().detach();
        }
        if (droppedShared) {
            pending.changedAnything(); // The rollback may make those parts reachable again.
        }
        reusable = null;
        encoding.discard();
    }

    /**
     * Notes that the last record was voided, so that the next one takes its place.
     *
     * @param base the position that it built on
     * @param contents the parts that it had
     */
    public void recordVoided(long base, ChangedParts contents) {
        baseline().moveTo(base);
        table.forgetEdits();
        pending.restored(contents);
    }

    /** Discards the baseline, so that the next record or file contains the whole state. */
    public void forgetSaved() {
        table.beginAnew();
        baseline().moveTo(Baseline.NONE);
    }

    // ---- checkpoint files

    /** Returns whether {@link #findChanges} may find any changes, other than by an audit. Called by any thread. */
    public boolean mayHaveChanged() {
        return pending.isFileStale()
                || pending.outsideWrites().hasUnknown()
                || verifications.hasFile()
                || !pending.outsideWrites().isEmpty()
                || table.compares();
    }

    /**
     * Audits a state that is not known to have changed, and returns whether it has to be saved after all. Called by any
     * thread; does not wait for a long call.
     *
     * @param last whether the object is released afterwards
     */
    public boolean auditFindsChanges(boolean last) {
        return object().isReady()
                && !object().lock().isHeldByCurrentThread()
                && betweenCalls(() -> {
                    reflected.beforeFile(last);
                    return mayHaveChanged();
                });
    }

    /** Returns whether the state may be changed by reflection, so that every record and file gets an audit. */
    public boolean isAlwaysAudited() {
        return reflected.isSuspect();
    }

    /**
     * Runs all detection mechanisms to find the changes since the last checkpoint file, and returns whether there are
     * any.
     *
     * @param last whether the object is released afterwards
     * @param logsFirst whether the changes are committed to the journal before the file is encoded
     */
    public boolean findChanges(boolean last, boolean logsFirst) {
        adoptWrittenFile();
        gather();
        verifications.verifyFile(Long.MAX_VALUE, pending.found);
        reflected.beforeFile(last);
        if (table.compares()) {
            table.takeOutdated(array -> {
                pending.changed().changed(array);
                pending.markFileStale();
            });
        }
        if (!pending.isFileStale() || pending.changed().isKnown() || table.comparesLittle()) {
            table.compare(
                    each -> willBeWritten(each, logsFirst),
                    watchList.lateChangeReporter().andThen(pending.found));
        }
        return pending.isFileStale();
    }

    /**
     * Returns whether a part is certain to be written. A part that is known to have changed is written only if a
     * checkpoint is made at all.
     */
    private boolean willBeWritten(Object part, boolean logsFirst) {
        return pending.isFileStale()
                && pending.changed().isKnown()
                && ((logsFirst ? pending.changed().has(part) : pending.isChangedSinceFile(part))
                        || pending.underWay().has(part));
    }

    /** Returns the changes since the last file, and starts to collect those for the file after this one. */
    public ChangedParts takeForFile() {
        ChangedParts taken = pending.takeForFile();
        table.forgetReferred();
        volume.reset();
        return taken;
    }

    /** Begins the encoding of a file, with the whole state or with changes. */
    public EncodedCheckpoint beginFile(boolean whole) {
        EncodedRecords records = new EncodedRecords();
        return new EncodedCheckpoint(records, GraphEncoding.forFile(table, records, whole, object().lock()));
    }

    /**
     * Encodes a file that was begun.
     *
     * @param changes the changes that were taken for the file; null for the whole state
     * @param base the position of the file that the changes build on; 0 for the whole state
     * @param inJournal whether the journal has the same state
     */
    public void encodeFile(
            EncodedCheckpoint file, Object self, @Nullable ChangedParts changes, long base, boolean inJournal) {
        long lastLogged = table.last();
        GraphEncoding encoding = file.encoding();
        long root = encoding.root(self);
        if (changes != null) {
            changes.writeTo(encoding, true);
        }
        encoding.finish();
        file.finished(root, base);
        if (changes == null) {
            volume.stateBytes(file.records().bytes());
        }
        verifications.setFile(encoding.look(file.records().objects()));
        table.lookAtNew();
        if (inJournal) {
            addNumberedAfter(lastLogged, encoding.written());
        } else if (changes == null) {
            pending.allUnderWay();
        } else {
            pending.underWay().add(encoding.written());
        }
    }

    /**
     * Marks the parts that another thread has added between the record and the file as changed, because the next record
     * has to contain them.
     */
    private void addNumberedAfter(long lastLogged, List<Object> encoded) {
        if (table.last() > lastLogged) {
            encoded.stream()
                    .filter(each -> table.isNumberedAfter(each, lastLogged))
                    .forEach(pending.changed()::changed);
        }
    }

    /** Notes that the file is durable. Called without the lock, by the thread that writes checkpoints. */
    public void fileWritten(long position) {
        baseline().fileWritten(position);
    }

    /** If a checkpoint file was written since the last call, makes it the baseline for further changes. */
    public void adoptWrittenFile() {
        if (baseline().hasWrittenFile()) {
            pending.fileAdopted();
            table.fileWritten(baseline().adoptFile());
        }
    }

    /**
     * Notes that a checkpoint file could not be encoded or written, so that the next file includes the changes that
     * this one would have contained.
     */
    public void fileFailed(ChangedParts taken, List<Object> encoded) {
        pending.fileFailed(taken, encoded);
        verifications.setFile(null);
        table.forgetEdits(encoded);
    }

    /**
     * Does one step of verifying the last file, or of dropping the references to its parts. Returns false after the
     * last step.
     */
    public boolean finishFileStep() {
        if (!verifications.hasFile()) {
            return table.letGo(RELEASED_REFERENCES);
        }
        verifications.verifyFile(VERIFIED_BYTES, pending.foundOutside);
        return true;
    }

    // ---- replicas

    /** Moves this state to another durable object. */
    public void moveTo(ObjectContext object, JournalMode mode, ChangeListener listener) {
        binding.moveTo(object, mode, listener);
    }

    /** Stops tracking, because the object is about to get another state. */
    public void retire() {
        table.keeper().retire();
        binding.retire();
    }

    /**
     * Takes over from the primary's state, which is equal to this one. The two states number their parts differently,
     * so the whole state is saved next.
     */
    public void succeed(UnsavedState primary) {
        forgetSaved();
        pending.changedAnything();
        if (primary.pending.hasUnlogged()) {
            pending.markPossiblyUnlogged();
        } else {
            pending.forgetUnlogged();
        }
        if (primary.baseline().isConstructed()) {
            baseline().constructed();
        }
        pending.markFileStale();
    }

    /** Returns whether this replica alone was changed since it was {@link #inLine}. Compares as much as a call does. */
    public boolean hasStrayed() {
        verifications.advance(VERIFIED_BYTES);
        compareIfSmall();
        return compareHandedOutBeforeCall() || drift().hasStrayed();
    }

    /**
     * Notes that the replicas are equal. A part with a queued write is not tracked, and may differ again at any time.
     */
    public void inLine() {
        drift().inLine();
        if (!pending.outsideWrites().isEmpty()) {
            drift().strayed();
        }
    }

    public ReplicaDrift drift() {
        return pending.drift();
    }

    // ---- queries

    /** Returns whether there is a saved state that the next record can build on. */
    public boolean hasCheckpoint() {
        return baseline().isSaved();
    }

    /** Returns whether an object is reachable from the durable object. Takes time proportional to the state. */
    public boolean has(Object part) {
        Object self = object().object();
        return self != null && table.reaches(self, part);
    }

    /**
     * Returns whether a changed object may be a part of this state, either because it has been a part before, or
     * because the state was never saved.
     */
    public boolean mayHave(Object object) {
        return !hasCheckpoint() || table.isKnown(object);
    }

    /** Returns whether a copied object may be a part that has changed. */
    public boolean mayHaveChanged(Object copied) {
        return !hasCheckpoint() || (table.isKnown(copied) && table.isChanged(copied, true));
    }

    /** Returns whether a part was added to the state by the journal record whose outcome is not yet known. */
    public boolean isNew(Object part) {
        return part instanceof Marked marked
                && !CopyRules.isCopied(part)
                && table.keeper().number(marked) > numberedBefore;
    }

    /** Returns the durable object that has this state now. */
    public ObjectContext object() {
        return binding.object();
    }

    public ObjectTable table() {
        return table;
    }

    public PendingChanges pending() {
        return pending;
    }

    public Baseline baseline() {
        return pending.baseline();
    }

    public WatchList watchList() {
        return watchList;
    }

    public CallChanges calls() {
        return calls;
    }

    public StateParts parts() {
        return parts;
    }

    public LogVolume volume() {
        return volume;
    }

    @Override
    public String toString() {
        return object().toString();
    }
}
