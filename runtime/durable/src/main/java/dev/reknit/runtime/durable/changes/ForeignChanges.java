package dev.reknit.runtime.durable.changes;

import dev.reknit.StateCaptureException;
import dev.reknit.runtime.durable.context.ObjectContext;
import dev.reknit.runtime.durable.format.EncodedRecords;
import dev.reknit.runtime.durable.format.LoggedCheckpoints;
import dev.reknit.runtime.durable.format.ObjectSource;
import dev.reknit.runtime.durable.format.RecoveryRule;
import dev.reknit.runtime.durable.pack.PackLeases;
import dev.reknit.runtime.encoding.StateReadException;
import dev.reknit.runtime.encoding.read.GraphDecoding;
import dev.reknit.runtime.encoding.read.GraphPatch;
import dev.reknit.runtime.encoding.read.LiveComparison;
import dev.reknit.runtime.encoding.read.LiveParts;
import dev.reknit.runtime.encoding.read.LocalEdits;
import dev.reknit.runtime.encoding.read.ReturnedCollections;
import dev.reknit.runtime.encoding.stored.Numbering;
import dev.reknit.runtime.encoding.stored.StoredGraph;
import dev.reknit.runtime.encoding.write.GraphEncoding;
import dev.reknit.runtime.encoding.write.ObjectTable;
import dev.reknit.runtime.encoding.write.ReflectiveWriteScan;
import dev.reknit.runtime.journal.records.CommitRecord;
import dev.reknit.runtime.state.Marked;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.store.StoreException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Applies the redo records that other processes have committed for an object of a
 * {@linkplain dev.reknit.runtime.durable shared store}. These changes are saved already, so they are not tracked; they
 * only move the {@link Baseline}. This class also keeps part numbers unique among the processes. Guarded by the
 * object's lock, unless stated otherwise.
 *
 * <p>The copy in this process catches up in one of two ways:
 *
 * <ul>
 *   <li>In place: {@link #canApply}, then {@link #apply} for each record, then {@link #finish}.
 *   <li>If that is impossible, the object is recovered again, and gets a new instance of this class. The old instance
 *       gives up its live parts by {@link #takeParts}, and the new one starts with {@link #recovering}. If
 *       {@link #continuesNumbersOf} is true, recovery reuses those parts, so that references to them stay valid.
 * </ul>
 *
 * <p>Only the parts up to {@link #highestCommitted} are reused. A higher number comes from a write of this process that
 * the database may never have committed, so another process may have given it to a different part.
 */
public final class ForeignChanges {
    private final UnsavedState state;
    private final PendingChanges pending;
    private final PendingVerifications verifications;

    /** Unlike the pending changes, these stay known if a commit fails, or the whole state has to be saved. */
    private final Set<Object> edits = Collections.newSetFromMap(new IdentityHashMap<>(0));

    /** The objects that each call has written since the last commit. If that fails, they may not be rolled back. */
    private final List<List<Object>> callWrites = new ArrayList<>(0);

    /** Whether the state has no trace of the call whose commit has failed. */
    private boolean isRolledBack;

    /** Writes the contents of records into the live parts. */
    private final GraphPatch patch;

    /** The thread that is applying a record, whose writes are not tracked; null if there is none. */
    private @Nullable Thread applying;

    /**
     * The journal position from which all states mean the same part by the same number. Each file and whole record
     * passes it on. One that was written without it may have reused numbers, so the range starts again there.
     */
    private long uniqueSince;

    /** The highest number of a part in any record or file, including those that may never be committed. */
    private long highestWritten;

    /** The highest part number of the last state that is known to be committed. */
    private long highestCommitted;

    /** The journal position of that state. */
    private long committedPosition;

    ForeignChanges(UnsavedState state, PendingVerifications verifications, Set<Class<?>> independent) {
        ObjectContext object = state.object();
        this.state = state;
        this.pending = state.pending();
        this.verifications = verifications;
        pending.uncommittedEdits = edits;
        pending.uncommittedWrites = callWrites;
        this.patch = new GraphPatch(
                state.table(),
                object.types(),
                Objects.requireNonNull(object.object()),
                object.lock(),
                independent,
                each -> DroppedParts.add(each, state.table()));
    }

    // ---- applying records in place

    /**
     * Returns whether the object is exactly as it was saved, and its classes allow records to be applied in place. This
     * runs the change detection, so any unsaved changes are pending afterwards.
     */
    public boolean canApply() {
        state.adoptWrittenFile(); // A file that was written meanwhile is the saved state now.
        // The watch list is suspended because the parts that the comparison reads are not handed to a caller.
        return state.hasCheckpoint() && patch.isPossible() && state.watchList().suspend(this::isUnchanged);
    }

    /**
     * Returns whether the live state equals the saved one. Many reported changes are not real, such as a read of an
     * array, so this encodes them into a trial record that is never appended. {@link UnsavedState} requires an outcome
     * for each encoded record. One with contents is reported as failed, which leaves the changes pending. An empty one
     * is reported as appended at the baseline's own position, which clears the false reports.
     */
    private boolean isUnchanged() {
        // Untracked parts report no writes, so compare as many of them as a call would.
        boolean _ = state.compareBeforeCall();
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
        // Another thread may have written a part while it was encoded, which makes that part pending again.
        verifications.verifyRecord(pending.found);
        return !pending.mayHaveNewParts();
    }

    /**
     * Applies the object's section of the record at a position.
     *
     * @param returned the collections that callers have received, which are copied instead of changed; {@link #finish}
     *     must follow
     * @throws StateReadException if it cannot be applied in place; the object must then be recovered
     */
    public void apply(long position, CommitRecord.Section section, ReturnedCollections returned) {
        // Spilled changes, a whole state, and a record after a gap all need a recovery.
        if (!section.isInline()
                || section.base() == 0
                || section.base() > pending.baseline().position()) {
            throw new StateReadException("The record at position " + position + " does not build on the live state");
        }
        runUntracked(() -> patch.apply(section.root(), section::forEach, returned, this::patched));
        // The last file lacks these changes. They are not listed part by part, so the next file has the whole state.
        pending.forgetLoggedParts();
        pending.markFileStale();
        pending.baseline().logged(position);
        state.volume().add(1, section.data().remaining());
    }

    /** Completes the state after the last record has been applied. */
    public void finish(ReturnedCollections returned) {
        runUntracked(() -> patch.finish(returned, this::patched));
        committed();
    }

    /** Notes a part that a record has changed, so that the change is not mistaken for an unsaved one. */
    private void patched(Object part) {
        pending.changedByAnother(part);
        noteWritten(part);
        state.watchList().refreshIfArgument(part);
    }

    private void runUntracked(Runnable change) {
        applying = Thread.currentThread();
        UndoLog paused = UndoLog.pause();
        try {
            boolean _ = state.watchList().suspend(() -> {
                change.run();
                return true;
            });
        } finally {
            applying = null;
            UndoLog.resume(paused);
        }
    }

    // ---- part numbers across recoveries

    /**
     * Continues the numbering of the state that is being recovered.
     *
     * @param base the position of its newest checkpoint file or whole record
     */
    public void recovering(StoredGraph stored, long base, long position) {
        Numbering numbering = Numbering.of(stored);
        uniqueSince = numbering == null ? base : Math.min(base, numbering.uniqueSince());
        highestWritten = stored.slots().highestNumber();
        highestCommitted = highestWritten;
        committedPosition = position;
    }

    /** Notes that the database has all records and files that were written so far. */
    public void committed() {
        edits.clear();
        callWrites.clear();
        highestCommitted = highestWritten;
        committedPosition = Math.max(committedPosition, state.object().log().last());
    }

    /**
     * Returns whether the committed numbers of an earlier state of the same journal mean the same parts here. They do
     * if that state is not older than {@link #uniqueSince}.
     */
    public boolean continuesNumbersOf(ForeignChanges earlier) {
        return uniqueSince <= earlier.committedPosition;
    }

    /**
     * Returns the parts that other processes know by the same numbers. No record may be applied afterwards.
     *
     * @param isIntact false if a failed call or commit may have left changes in the state
     */
    public LiveParts takeParts(Set<Object> constructed, ReturnedCollections returned, boolean isIntact) {
        verifications.advance(/* fileBytes= */ Long.MAX_VALUE); // Brings the fingerprints up to date.
        ObjectTable table = state.table();
        Map<Long, Object> objects = patch.takeObjects(highestCommitted);
        objects.forEach((number, part) -> {
            // A reload overwrites an instance of an unwoven class only if an earlier load has created it. Withdraw that
            // permission if another durable object may hold the instance by now.
            if (table.wasDecoded(number) && !state.parts().isOnlyOwner(part)) {
                table.reloaded().removeDecoded(number);
            }
        });
        boolean hasBase = isIntact || isRolledBack || state.object().log().last() <= committedPosition;
        LocalEdits local = new LocalEdits(
                table,
                state.object().types(),
                objects,
                patch.unfinished(),
                edits,
                () -> hasBase ? readStored(isRolledBack ? committedPosition : Long.MAX_VALUE) : null);
        if (!isIntact && !isRolledBack) { // A new entity has kept an id that may belong to another one by now.
            callWrites.stream()
                    .flatMap(List::stream)
                    .filter(each -> table.isNumberedAfter(each, highestCommitted))
                    .forEach(each -> table.reloaded().addReplaced(each, table));
        }
        return new LiveParts(table, objects, constructed, returned::replaced, local);
    }

    /** Notes that a call was not committed, and is about to be rolled back. */
    public void rollingBack() {
        isRolledBack = true;
    }

    /** Returns the modifiable set of objects whose changes no undo log has reported since the last commit. */
    public Set<Object> edits() {
        pending.drainOutsideWrites();
        return edits;
    }

    /** Returns the {@link #edits} after comparing all untracked parts. */
    public Set<Object> compareAll() {
        runUntracked(() -> verifications.advance(/* fileBytes= */ Long.MAX_VALUE));
        runUntracked(state::compareIfSmall);
        return edits();
    }

    /**
     * Adds the woven parts that reflection has changed to the {@link #edits}. Needs the fingerprints of
     * {@link #compareAll}.
     *
     * @param start the durable object or a part, at which the audit begins
     * @param maxWork the {@linkplain ReflectiveWriteScan#work work} after which it ends
     * @return whether it has reached all parts behind {@code start}
     */
    public boolean audit(Object start, long maxWork) {
        if (pending.isAllChanged()) {
            return true;
        }
        ReflectiveWriteScan scan = new ReflectiveWriteScan(state.table(), start);
        runUntracked(() -> scan.goOn(maxWork, each -> {
            if (!pending.isKnownToBeChanged(each)) {
                edits.add(each);
            }
        }));
        return scan.isDone();
    }

    /** Returns whether a woven part differs from the stored state, although no write was reported. */
    public boolean isChangedUnnoticed(Marked part) {
        boolean[] differs = {false};
        if (!pending.isAllChanged() && !pending.isKnownToBeChanged(part)) {
            runUntracked(() -> differs[0] = ReflectiveWriteScan.isChangedUnnoticed(state.table(), part));
        }
        return differs[0] && !confirm(Collections.singleton(part)).isEmpty();
    }

    /**
     * Returns the suspects that are in the state, and not known to be as they were committed. A fingerprint may also
     * differ after a rollback. Takes time in proportion to the state, unless there are no suspects.
     */
    public List<Object> confirm(Set<Object> suspects) {
        List<Object> known = suspects.stream().filter(state.table()::isKnown).toList();
        List<Object> parts = new ArrayList<>();
        if (!known.isEmpty()) {
            runUntracked(() -> parts.addAll(state.having(known))); // Must not displace the parts that callers hold.
        }
        StoredGraph stored = parts.isEmpty() || highestCommitted == 0 ? null : readStored(committedPosition);
        if (stored != null) {
            var base = new LiveComparison(stored, state.object().types(), state.table(), /* objects= */ null);
            parts.removeIf(each -> !base.hasRecord(state.table().number(each))); // Only its holder can be edited.
            runUntracked(() -> parts.removeIf(each -> base.isEqual(state.table().number(each), each)));
        }
        return parts;
    }

    /** Returns whether an object has been a part of a committed state. */
    public boolean isCommitted(Object part) {
        return state.table().isKnown(part) && !state.table().isNumberedAfter(part, highestCommitted);
    }

    /** Reads the stored state; null if its files are no longer available, or it is beyond a journal position. */
    private @Nullable StoredGraph readStored(long until) {
        ObjectContext object = state.object();
        StoredGraph[] graph = {new StoredGraph()};
        EncodedRecords.Taker add = (type, bytes) -> graph[0].record(type, bytes);
        try (PackLeases.Lease lease = object.store().contents().leases().acquire()) {
            ObjectSource source = object.store().contents().source(object.identity(), lease.packs());
            RecoveryRule.Base base = source.base();
            source.read(base, add);
            LoggedCheckpoints log =
                    new LoggedCheckpoints(source.logged(), base, () -> graph[0] = new StoredGraph(), add);
            // The records of a declined catch-up may be missing, but the parts that they have changed are known.
            try {
                source.read(base.position(), log);
            } catch (StoreException unreadableTail) {
                // The records of a failed commit are gone. The position shows whether any other is missing.
            }
            long required = Math.min(committedPosition, pending.baseline().position());
            return log.gap() == 0 && log.position() >= required && log.position() <= until ? graph[0] : null;
        } catch (StoreException | StateReadException unavailable) {
            return null;
        }
    }

    /** Notes the edits that other threads have made during a reload, while no table was tracking the parts. */
    public void findEditsDuring(GraphDecoding reloaded) {
        boolean _ = state.watchList().suspend(() -> {
            LocalEdits.findDuring(reloaded.loader(), state.table(), pending.foundOutside);
            return true;
        });
    }

    /** Returns a hash of the generic field types of the state's classes, which a record's writer must share. */
    public int declarations() {
        return patch.declarations();
    }

    /** Returns the classes of the parts that are saved field by field. */
    public List<Class<?>> classes() {
        return patch.classes();
    }

    // ---- callbacks of UnsavedState

    /** Called by any thread. */
    boolean isAppliedByThisThread() {
        return applying == Thread.currentThread();
    }

    /** Ends a file or a whole record with an entry that keeps its readers from reusing the numbers of removed parts. */
    void reserveNumbers(GraphEncoding encoding) {
        encoding.reserveNumbers(uniqueSince);
    }

    /** Notes that a record or file has a part, whichever process wrote it. */
    private void noteWritten(Object part) {
        highestWritten = Math.max(highestWritten, state.table().number(part));
    }

    void appended(EncodedCheckpoint record) {
        record.encoding().written().forEach(this::noteWritten);
        if (record.base() == 0) { // The record has the whole state.
            forgetParts();
        } else {
            patch.written(record.encoding());
        }
    }

    void fileEncoded(GraphEncoding encoding) {
        encoding.written().forEach(this::noteWritten);
        reserveNumbers(encoding);
    }

    /** Releases the parts that may have left the state. */
    void forgetParts() {
        patch.forgetObjects();
    }
}
