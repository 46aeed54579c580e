package dev.reknit.runtime.durable.changes;

import dev.reknit.StateCaptureException;
import dev.reknit.runtime.durable.checkpoint.EncodedCheckpoint;
import dev.reknit.runtime.durable.checkpoint.LogCheckpoint;
import dev.reknit.runtime.durable.checkpoint.LogVolume;
import dev.reknit.runtime.durable.commit.RedoJournal;
import dev.reknit.runtime.durable.context.ObjectState;
import dev.reknit.runtime.durable.format.EncodedRecords;
import dev.reknit.runtime.durable.lifecycle.DurableObject;
import dev.reknit.runtime.durable.replica.ReplicaDrift;
import dev.reknit.runtime.encoding.GraphEncoding;
import dev.reknit.runtime.encoding.ObjectTable;
import dev.reknit.runtime.encoding.SecondLook;
import dev.reknit.runtime.state.CopyRules;
import dev.reknit.runtime.state.Keeper;
import dev.reknit.runtime.state.Marked;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.state.Verification;
import dev.reknit.runtime.state.collections.SpliceRecorder;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The changes of one durable object that its store does not have yet. They come from the
 * {@linkplain CallChanges undo logs of calls}, from the {@linkplain ObjectTable#keeper keeper}, which sees writes outside
 * of calls, and from comparisons of {@linkplain UnmarkedParts untracked parts}.
 *
 * <p>A changed part moves through these states:
 *
 * <pre>
 *             keep               take
 *  changed ---------&gt; logged ----------&gt; in a file
 *     |   take                 settle        ^
 *     +-------------&gt; underWay --------------+
 * </pre>
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>{@code changed} and {@code underWay} have all known changes since the {@link Baseline}. A log record has both.
 *   <li>{@code changed} and {@code logged} have all known changes since the last file was encoded. The next file has
 *       both, since files build on files alone.
 *   <li>{@code underWay} is empty unless a file has changes that the log lacks, and is not known to be durable.
 *   <li>A part that the table does not count as saved is reachable only through a changed part.
 *   <li>After a failed write, all parts that it had are {@code changed} or unsaved again.
 *   <li>If changes are not known, a set stands for all parts, and the whole state is written.
 * </ul>
 *
 * <p>Guarded by the object's lock, unless stated otherwise.
 */
public final class UnsavedState implements ObjectTable.Listener {
    /** While calls wait, so many bytes are compared at a time. */
    private static final int PIECE = 1 << 16;

    private static final int MOST_BEFORE_CALL = 1 << 16;

    private static final int MOST_LET = 1 << 12;

    private volatile DurableObject durable;
    private final ObjectTable table = new ObjectTable(this);

    private final OutsideWrites told = new OutsideWrites();
    private final SharedParts shared = new SharedParts(this);
    private final UnmarkedParts unmarked = new UnmarkedParts(this, table);
    private final CallChanges calls = new CallChanges(this, table, unmarked);
    private final ReflectedWrites reflected = new ReflectedWrites(this);
    private final SecondLooks looks = new SecondLooks(this);
    private final LogVolume volume = new LogVolume();
    private final Consumer<Object> found = this::found;
    private final BiConsumer<Object, @Nullable Object> foundKey = this::changedOutside;

    /** Whether there was no memory to note what was written, or something that a checkpoint has was taken back. Set by any thread. */
    private volatile boolean unknown;

    /** Until something is saved, anything: what is gathered would hold an object that nobody else refers to. */
    private ChangedParts changed = ChangedParts.everything();

    /** Whether the newest checkpoint has what a call on another object may still take back. */
    private volatile boolean unsettled;

    private ChangedParts logged = ChangedParts.nothing();
    private ChangedParts underWay = ChangedParts.nothing();

    private final Baseline baseline = new Baseline();

    /** Whether something was changed since the last entry of the log, and not by a journaled call. May be set by any thread. */
    private volatile boolean outside;

    /** Whether something of that kind is only in the file that is being written. */
    private volatile boolean outsideUnderWay;

    /** Whether a rollback has left a hash table in an order that the log does not lead to. */
    private boolean reordered;

    /** The buffers of the last commit, unless they are large. Its second look precedes the next encoding. */
    private @Nullable EncodedCheckpoint reusable;

    /** Whether anything was changed since the last checkpoint in a file was taken. Read by any thread. */
    private volatile boolean dirty;

    /** The last number that was given before a checkpoint was taken of which it is not known yet whether it is kept. */
    private long numberedBefore = Long.MAX_VALUE;

    private final ReplicaDrift drift = new ReplicaDrift();

    public UnsavedState(DurableObject durable) {
        this.durable = durable;
        table.allow(durable.types());
    }

    public ObjectTable table() {
        return table;
    }

    /**
     * The state is that of a checkpoint, whose objects the table knows.
     *
     * @param position of it
     * @param inLog whether it is in the log, so that the newest file has less
     */
    public void begin(long position, boolean inLog) {
        baseline.moveTo(position);
        changed = ChangedParts.nothing();
        logged = inLog ? ChangedParts.everything() : logged;
        dirty |= inLog && durable.effects() != null;
    }

    public Baseline baseline() {
        return baseline;
    }

    /** The object has its state. What calls have made of it that were run again, or its constructor, is watched from now on. */
    public void recovered(Object self) {
        outside = false; // The calls that were run again are in the log.
        long last = table.last();
        GraphEncoding encoding = new GraphEncoding(table, (type, bytes, length) -> {}, !hasCheckpoint());
        try {
            long unused = encoding.root(self);
            changed.writeTo(encoding, true);
        } catch (StateCaptureException refused) {
            // The first checkpoint says so. What was not reached is not watched.
        }
        if (!hasCheckpoint()) {
            table.beginAnew();
            encoding.written().forEach(table::expect);
        } else {
            table.forget(encoding.written(), last);
        }
        table.letGo();
        table.lookAtNew();
    }

    /** What the object holds was made anew. */
    public void renewed() {
        drift.strayed();
        changed = ChangedParts.everything();
        outside = true;
        dirty = true;
    }

    // ---- what was changed

    @Override
    public void written(Object object) {
        if (!told.add(object)) {
            unknown = true;
        }
        tell();
    }

    @Override
    public boolean written(Object collection, @Nullable Object key) {
        boolean noted = told.add(collection, key);
        if (noted) {
            tell();
        }
        return noted;
    }

    @Override
    public void reordered(Object hashTable) {
        if (durable.effects() == null) {
            changed.changed(hashTable);
            reordered = true;
        }
    }

    @Override
    public void sharedWritten(Object part) {
        if (!isClosed()) {
            shared.add(part);
            tell();
        }
    }

    @Override
    public boolean allowsTakeover() {
        return true;
    }

    @Override
    public boolean isClosed() {
        return durable.state() == ObjectState.CLOSED;
    }

    public SharedParts shared() {
        return shared;
    }

    @Override
    public boolean allowsFallbacks() {
        return Verification.allowsFallbacks(durable.store().environment());
    }

    @Override
    public void handedOut(Object part) {
        unmarked.handedOut(part);
    }

    public UnmarkedParts unmarked() {
        return unmarked;
    }

    public CallChanges calls() {
        return calls;
    }

    public ReflectedWrites reflected() {
        return reflected;
    }

    SecondLooks looks() {
        return looks;
    }

    public LogVolume volume() {
        return volume;
    }

    /** What is in no checkpoint. */
    public ChangedParts changed() {
        return changed;
    }

    /** What is in the log only. */
    ChangedParts logged() {
        return logged;
    }

    /** Returns the changes that only the file has which is being written. */
    public ChangedParts underWay() {
        return underWay;
    }

    private void tell() {
        drift.strayed();
        durable.changedOutside();
    }

    /** Something was taken back that a call had changed within calls on other objects. Called by any thread. */
    public void takenBack() {
        unknown |= unsettled;
    }

    @Override
    public void takenBackByAnother() {
        durable.takenBackParts().save();
    }

    /**
     * Notes that a logged checkpoint is void. While nothing builds on it, the next one can take its place.
     *
     * @param base the position that it builds on
     * @param parts its contents
     */
    public void voided(long position, long base, ChangedParts parts) {
        outside = true;
        if (durable.lock().isHeldByCurrentThread() && durable.replicas() == null && baseline.position() == position) {
            baseline.moveTo(base);
            table.forgetEdits();
            changed.add(parts);
            dirty = true;
        } else {
            unknown = true;
        }
    }

    /** Collects the changes for the commit of a journaled call, whose entries begin at {@code from}. */
    public void collect(UndoLog log, int from) {
        calls.readForCommit(log, from);
        looks.lookAtLog(found); // First, since it records the contents that comparisons start from.
        boolean unused = unmarked.compareBehindUnit(found);
    }

    /** Notes parts that a rollback has restored after they were committed. */
    public void restored(ChangedParts parts) {
        changed.add(parts);
        changedByCall(true);
    }

    /** Writes only what is new: others read these, and a volatile write costs as much as a lock. */
    public void changedByCall(boolean notByJournaled) {
        if (!dirty) {
            dirty = true;
        }
        if (notByJournaled && !outside) {
            outside = true;
        }
    }

    /** It is not known what a call has changed. */
    public void changedAnything() {
        changed = ChangedParts.everything();
    }

    /** What a comparison has found, or somebody has told: it was changed outside of calls. */
    public void found(Object object) {
        if (!(object instanceof Marked) && !changed.has(object)) {
            table.keeper().notifyOthers(object);
        }
        foundShared(object);
    }

    /** The same for a change that all others know of. */
    void foundShared(Object object) {
        SpliceRecorder.distrust(object);
        drift.found();
        changed.changed(object);
        dirty = true;
        outside = true;
    }

    /** The same, where a call may come that has to meet it. */
    public void foundOutside(Object object) {
        found(object);
        durable.changedOutside();
    }

    /** The same for what a map has for a key, or for an element of a set. */
    void found(Object collection, @Nullable Object key) {
        if (!changed.has(collection, key)) {
            drift.found();
            changedOutside(collection, key);
        }
    }

    /** Whether there is one that the next can build on. */
    public boolean hasCheckpoint() {
        return baseline.isSaved();
    }

    /** Whether the next checkpoint has everything, and is known to be needed. */
    boolean isAllChanged() {
        return unknown || (dirty && !changed.isKnown());
    }

    /** Whether it has an object, and is known to be needed. */
    boolean isKnownToBeChanged(Object object) {
        return (dirty || hasCheckpoint()) && changed.has(object);
    }

    /** Whether it is known that an object was changed since the last checkpoint in a file was taken. */
    boolean isKnown(Object object) {
        return changed.has(object) || logged.has(object);
    }

    private void changedOutside(Object collection, @Nullable Object key) {
        changed.changed(collection, key);
        dirty = true;
        outside = true;
    }

    /** Takes what others have told, and looks again at what was written to the log. */
    private void gather() {
        if (unknown) {
            unknown = false;
            changed = ChangedParts.everything();
            dirty = true;
        }
        told.drain(found, foundKey);
        shared.resolve();
        looks.lookAtLog(found);
    }

    /** Takes note of a file that was written. */
    public void settle() {
        if (baseline.hasWrittenFile()) {
            underWay = ChangedParts.nothing();
            outsideUnderWay = false;
            table.fileWritten(baseline.adoptFile());
        }
    }

    // ---- checkpoints in the log

    /** Saves the state that the constructor has made by the given action. If it cannot be saved, that is reported. */
    public void logConstructed(Runnable flush) {
        settle();
        if (!hasCheckpoint()) {
            try {
                flush.run();
            } catch (StateCaptureException refused) {
                table.beginAnew();
                baseline.moveTo(Baseline.NONE);
                durable.store().failed(durable, refused);
            }
        }
    }

    /** Returns whether a replayed command would meet another state than the one in memory. */
    public boolean differsFromLog() {
        return reordered || isOnlyHere();
    }

    /** As a call looks at what was handed out; whether there is something among it that no checkpoint knows. */
    public boolean lookAtHandedOut() {
        boolean anyNew = unmarked.isAnyHandedOut() && compareHandedOut(true, this::foundOutside);
        if (anyNew) {
            outside = true;
        }
        return anyNew;
    }

    /** The same where no call has come. What is new may be a part of the state only if calls have changed that. */
    public void lookAtHandedOutLater() {
        List<Object> differing = new ArrayList<>();
        if (durable.effects() != null) {
            looks.lookAtLog(differing::add);
        }
        unmarked.compareGiven(false, differing::add);
        boolean anyNew = compareHandedOut(false, differing::add);
        differing.forEach(found);
        if (!differing.isEmpty() || (anyNew && mayHaveNew())) {
            dirty = true;
            outside = true;
            durable.changedOutside();
        }
    }

    /** As {@link UnmarkedParts#compareHandedOut}. */
    boolean compareHandedOut(boolean byCall, Consumer<Object> differs) {
        settle();
        return unmarked.compareHandedOut(byCall, differs, same -> {
            if (underWay.has(same)) {
                outsideUnderWay = true; // It is as the file has it, which may be with a change that nobody has noticed.
            }
        });
    }

    /** What was written while a checkpoint was taken has to be in the log before the next call. Of a large checkpoint, each call looks at a part. */
    public void lookBeforeCall() {
        if (looks.isAny()) {
            boolean unused = looks.goOn(MOST_BEFORE_CALL);
        }
    }

    /**
     * Takes what no checkpoint has. What becomes of that has to be told by {@link #keep} or {@link #putBack(EncodedCheckpoint)}, before the lock is given up.
     *
     * @throws StateCaptureException if something cannot be saved; nothing was taken then
     */
    public EncodedCheckpoint takeForLog() {
        RedoJournal effects = durable.effects();
        if (effects != null && baseline.hasWrittenFile() && effects.backsFiles()) {
            settle();
        }
        gather();
        if (hasCheckpoint()) {
            reflected.beforeLogged();
        }
        durable.takenBackParts().checkpointTaken();
        numberedBefore = table.last();
        Object self = Objects.requireNonNull(durable.object());
        if (volume.needsImage() && !changed.isEmpty() && LogCheckpoint.isPacked(durable)) {
            changedAnything();
        }
        boolean whole = !hasCheckpoint() || !changed.isKnown() || !underWay.isKnown();
        EncodedCheckpoint taken = beginEncoding(whole);
        GraphEncoding encoding = taken.encoding();
        table.gatherReferred(true);
        UndoLog paused = UndoLog.pause();
        try {
            long root = encoding.root(self);
            if (!whole) {
                underWay.writeTo(encoding, effects == null);
                changed.writeTo(encoding, effects == null);
            }
            encoding.finish();
            return taken.finished(root, whole ? 0 : baseline.position());
        } catch (Throwable failure) {
            putBack(whole, encoding);
            Object refused = encoding.refused();
            if (whole || refused == null || has(refused)) {
                throw failure;
            }
            changedAnything(); // That part has left the state, so the whole state can be saved.
            return takeForLog();
        } finally {
            UndoLog.resume(paused);
            table.gatherReferred(false);
        }
    }

    private EncodedCheckpoint beginEncoding(boolean whole) {
        if (!whole && reusable != null) {
            reusable.restart();
            return reusable;
        }
        EncodedRecords records = new EncodedRecords();
        EncodedCheckpoint fresh =
                new EncodedCheckpoint(records, GraphEncoding.forLog(table, records, whole, durable.lock()));
        reusable = whole ? null : fresh;
        return fresh;
    }

    /** A checkpoint that was taken is not in the log, or counts for nothing there. */
    public void putBack(EncodedCheckpoint taken) {
        putBack(taken.base() == 0, taken.encoding());
    }

    private void putBack(boolean whole, GraphEncoding encoding) {
        numberedBefore = Long.MAX_VALUE;
        if (whole) {
            baseline.detach();
        }
        if (shared.hasForgotten()) {
            changedAnything(); // The rollback may make forgotten parts reachable again.
        }
        reusable = null;
        encoding.discard();
    }

    /** A checkpoint that was taken is in the log, and ends at a position. */
    public void keep(EncodedCheckpoint taken, long position) {
        numberedBefore = Long.MAX_VALUE;
        if (position != baseline.position()) {
            if (taken.base() == 0) {
                if (LogCheckpoint.isPacked(durable)) {
                    volume.reset();
                }
                volume.image(taken.records().chunkBytes());
            }
            volume.add(1, taken.records().chunkBytes());
            if (!baseline.isConstructed()) {
                changedByCall(false);
            }
            baseline.logged(position);
        }
        unmarked.forgetMet();
        if (volume.exceedsState() && logged.isKnown()) {
            logged = ChangedParts.everything();
        }
        logged.add(changed);
        logged.add(taken.encoding().written());
        if (durable.effects() != null) {
            unmarked.committed(taken);
        }
        taken.encoding().logged();
        if (!taken.encoding().isReusable()) {
            reusable = null;
        }
        changed.clear();
        if (!underWay.isEmpty()) {
            underWay = ChangedParts.nothing(); // Not cleared: the task that writes the file may have the same set.
        }
        reordered = false;
        // Volatile writes are expensive, and these flags are mostly unset.
        if (outside || outsideUnderWay || unsettled || !durable.isSettled()) {
            outside = false;
            outsideUnderWay = false;
            unsettled = durable.hasUncompensatedChanges();
        }
        looks.addOfLog(taken.encoding().look(taken.records().objects()));
    }

    // ---- replicas

    /** Its object has changed places with another replica. */
    public void passTo(DurableObject other) {
        durable = other;
    }

    /** Its object has the state of the primary, and takes its place. Their parts have other numbers, so the next checkpoint has everything. */
    public void succeed(UnsavedState primary) {
        table.beginAnew();
        baseline.moveTo(Baseline.NONE);
        changed = ChangedParts.everything();
        outside = primary.isOnlyHere();
        if (primary.baseline.isConstructed()) {
            baseline.constructed();
        }
        dirty = true;
    }

    public ReplicaDrift drift() {
        return drift;
    }

    /** Whether something was changed in this replica alone since it was {@link #inLine}. Looks as far as a journaled call does. */
    public boolean hasStrayed() {
        lookBeforeCall();
        if (table.compares() && table.comparesLittle()) {
            table.compareBeforeCall(this::foundOutside);
        }
        return lookAtHandedOut() || drift.hasStrayed();
    }

    /** The replicas have the same state. What was told and is in no checkpoint is not watched, and may differ again at any time. */
    public void inLine() {
        drift.inLine();
        if (hasOutsideWrites()) {
            drift.strayed();
        }
    }

    // ---- atomic units

    /** What of the state bears the mark of another durable object; null if that is not one. */
    public static @Nullable UnsavedState of(Keeper keeper) {
        return ObjectTable.listener(keeper) instanceof UnsavedState state ? state : null;
    }

    public DurableObject durable() {
        return durable;
    }

    /** Whether an object can still be reached from the durable one. Takes as long as the state is large; for whoever has the lock. */
    public boolean has(Object part) {
        Object self = durable.object();
        return self != null && table.reaches(self, part);
    }

    /** Whether an object came into the state by what was taken last, of which it is not known yet whether it is kept. */
    public boolean isNew(Object part) {
        long number = part instanceof Marked marked && !CopyRules.isCopied(part)
                ? table.keeper().number(marked)
                : 0;
        return number > numberedBefore;
    }

    /** Whether anything that was changed may be a part of the state, since that was never saved, or has an object that bears no mark. */
    public boolean mayHave(Object object) {
        return !hasCheckpoint() || table.isKnown(object);
    }

    /** Whether calls may have put something into the state that no checkpoint has. */
    public boolean mayHaveNew() {
        return !changed.isEmpty() || !underWay.isEmpty() || hasOutsideWrites();
    }

    /** An atomic unit has copied an object, to be compared with what it holds now. */
    public boolean isChangedInUnit(Object object) {
        return !hasCheckpoint() || (table.isKnown(object) && table.isChanged(object, true));
    }

    /** A unit has changed something, which the next checkpoint in a file has to have, too. */
    public void changedInUnit() {
        drift.strayed();
        dirty = true;
    }

    @Override
    public String toString() {
        return durable.toString();
    }

    // ---- checkpoints in files

    /** Whether something is known to have been changed that neither the log nor a checkpoint has. May be asked by any thread. */
    public boolean isOnlyHere() {
        return outside || outsideUnderWay || hasOutsideWrites();
    }

    private boolean hasOutsideWrites() {
        return !told.isEmpty() || !shared.isEmpty();
    }

    /** Whether something may have been changed that no call tells of. May be asked by any thread. */
    public boolean mayHaveChanged() {
        return dirty || unknown || looks.isAnyOfFile() || hasOutsideWrites() || table.compares();
    }

    /**
     * Looks for all that was changed since the last checkpoint in a file.
     *
     * @param last whether the object is given up then
     * @param logsFirst whether the changes are committed to the log before the file is encoded
     * @return whether there is anything
     */
    public boolean look(boolean last, boolean logsFirst) {
        settle();
        gather();
        looks.lookAtFile(Long.MAX_VALUE, this::found);
        reflected.beforeFile(last);
        table.takeOutdated(array -> {
            changed.changed(array);
            dirty = true;
        });
        if (!dirty || changed.isKnown() || table.comparesLittle()) {
            // What is known to have changed is written if anything is, so only then need it not be compared.
            Consumer<Object> late = unmarked.foundByCheckpoint();
            table.compare(
                    each -> dirty
                            && changed.isKnown()
                            && ((logsFirst ? changed.has(each) : isKnown(each)) || underWay.has(each)),
                    late.andThen(this::found));
        }
        return dirty;
    }

    /** What was changed since the last checkpoint in a file; from now on it is gathered anew. */
    public ChangedParts take() {
        ChangedParts taken = logged.merge(changed);
        underWay = changed;
        logged = ChangedParts.nothing();
        changed = ChangedParts.nothing();
        outsideUnderWay = outside;
        outside = false;
        baseline.fileEncoded();
        dirty = false;
        unsettled = durable.hasUncompensatedChanges();
        table.forgetReferred();
        volume.reset();
        return taken;
    }

    /** A checkpoint was taken, but is not written yet. */
    public void taken(List<Object> written, SecondLook at, boolean whole) {
        table.lookAtNew();
        if (whole) {
            underWay = ChangedParts.everything();
        } else {
            underWay.add(written);
        }
        looks.ofFile(at);
        shared.saved();
    }

    /**
     * As {@link #taken}, for a file whose state the log has, too.
     *
     * @param lastLogged the last number that was given before the file was encoded. Another thread may have added more
     *     objects since, which the next commit has to write
     */
    public void takenAfterLog(List<Object> written, SecondLook at, long lastLogged) {
        taken(List.of(), at, false);
        if (table.last() > lastLogged) {
            written.stream()
                    .filter(each -> table.isNumberedAfter(each, lastLogged))
                    .forEach(changed::changed);
        }
    }

    /** It was written. Called by the thread that writes checkpoints, without the lock. */
    public void written(long position) {
        baseline.fileWritten(position);
    }

    /** It could not be taken or written. */
    public void putBack(ChangedParts taken, List<Object> written) {
        changed.add(taken);
        changed.add(written);
        underWay = ChangedParts.nothing();
        outside |= outsideUnderWay;
        outsideUnderWay = false;
        dirty = true;
        looks.ofFile(null);
        table.forgetEdits(written);
    }

    /**
     * Goes on to look at what was written last, and then lets go of it.
     *
     * @return whether there is more to do
     */
    public boolean lookAgain() {
        if (!looks.isAnyOfFile()) {
            return table.letGo(MOST_LET);
        }
        looks.lookAtFile(PIECE, this::foundOutside);
        return true;
    }
}
