package dev.reknit.runtime.durable.changes;

import dev.reknit.runtime.state.ChangeTracker;
import dev.reknit.runtime.state.Marked;
import dev.reknit.runtime.state.collections.SpliceRecorder;
import java.lang.ref.SoftReference;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReferenceFieldUpdater;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The {@linkplain dev.reknit.runtime.durable parts} of one durable object that are known to have changed, grouped by
 * how far they have been saved. All detection mechanisms report here. A changed part moves through these sets:
 *
 * <pre>
 *             committed                      takeForFile
 *   changed ------------&gt; onlyInJournal -----------------&gt; in a file
 *      |    takeForFile                      fileAdopted       ^
 *      +----------------&gt; onlyInFile --------------------------+
 * </pre>
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>{@code changed} and {@code onlyInFile} have all known changes since the {@link Baseline}, the last saved state.
 *       The next journal record is encoded from these two sets.
 *   <li>{@code changed} and {@code onlyInJournal} have all known changes since the last file was encoded. The next file
 *       is encoded from these two sets, since files build on files alone.
 *   <li>{@code onlyInFile} is empty unless a file has changes that the journal lacks, and is not known to be durable.
 *   <li>After a failed write, all parts that it had are {@code changed} again, or count as never saved.
 *   <li>If changes are not known, a set stands for all parts, and the whole state is written.
 * </ul>
 *
 * <p>Two flags can be read without the lock. The file is <i>stale</i> ({@link #lastFile}) if a checkpoint is needed. A
 * change is <i>unlogged</i> ({@link #unlogged}) if a crash would lose it, because neither a record nor a durable file
 * has it. The main reports differ as follows:
 *
 * <table class="striped">
 *    <caption>Reports</caption>
 *    <tr><th>method</th><th>adds to {@code changed}</th><th>marks as stale</th><th>marks as unlogged</th></tr>
 *    <tr><td>{@code found}, {@code restored}</td><td>the given parts</td><td>yes</td><td>yes</td></tr>
 *    <tr><td>{@code replaced}</td><td>all parts</td><td>yes</td><td>yes</td></tr>
 *    <tr><td>{@code changedAnything}</td><td>all parts</td><td>no</td><td>no</td></tr>
 *    <tr><td>{@code markUnlogged}</td><td>nothing</td><td>yes</td><td>yes</td></tr>
 *    <tr><td>{@code markPossiblyUnlogged}</td><td>nothing</td><td>no</td><td>yes</td></tr>
 *    <tr><td>{@code markFileStale}, {@code changedInTransaction}</td><td>nothing</td><td>yes</td><td>no</td></tr>
 * </table>
 *
 * <p>Guarded by the object's lock, unless stated otherwise.
 */
public final class PendingChanges {
    private static final AtomicReferenceFieldUpdater<PendingChanges, Unlogged> UNLOGGED =
            AtomicReferenceFieldUpdater.newUpdater(PendingChanges.class, Unlogged.class, "unlogged");

    /** The location of the changes that were not made by a journaled call and are not in any journal record. */
    private enum Unlogged {
        /** There are no such changes: recovery reaches the state that is in memory. */
        NONE,

        /** All such changes are in the checkpoint file that is being written, and the write may still fail. */
        IN_PENDING_FILE,

        /** Some such changes are only in memory. Any thread may set this. */
        IN_MEMORY
    }

    /** How the state relates to the checkpoint file that was encoded last. */
    private enum LastFile {
        CURRENT,
        STALE
    }

    private final ChangeTracker tracker;
    private final StateBinding binding;
    private final Baseline baseline = new Baseline();

    /** The queue through which threads without the lock report; {@link #drainOutsideWrites} empties it. */
    private final OutsideWrites outsideWrites = new OutsideWrites();

    /** Learns of the changes that the replicas of the object, if it has any, have not made too. */
    private final ReplicaDrift drift = new ReplicaDrift();

    /** The method {@link #found(Object)}. This callback and the next two are fields, to avoid allocations. */
    final Consumer<Object> found = this::found;

    final Consumer<Object> foundOutside = this::foundOutside;
    private final BiConsumer<Object, @Nullable Object> reportedKey = this::addKey;

    /**
     * The changes that are not saved anywhere yet. Until the first save, this set stands for all parts, because
     * references to individual parts would keep an abandoned object reachable.
     */
    private ChangedParts changed = ChangedParts.everything();

    /** Receives the changes that leave {@link #changed}; null unless parts move out of a large state. */
    @Nullable
    SoftReference<Referrers> referrers;

    /** The changes that are in the journal, but not yet in a checkpoint file. */
    private ChangedParts onlyInJournal = ChangedParts.nothing();

    /** The changes that are only in the checkpoint file that is being written. */
    private ChangedParts onlyInFile = ChangedParts.nothing();

    /** In a shared store, the parts that were changed outside of calls since the last commit to the database. */
    @Nullable
    Set<Object> uncommittedEdits;

    /** In a shared store, the objects that each call has written since then. */
    @Nullable
    List<List<Object>> uncommittedWrites;

    private volatile Unlogged unlogged = Unlogged.NONE;
    private volatile LastFile lastFile = LastFile.CURRENT;

    PendingChanges(ChangeTracker tracker, StateBinding binding) {
        this.tracker = tracker;
        this.binding = binding;
    }

    // ---- reports

    /**
     * Adds a part that was changed, but not by a call on this object. Also notifies the other durable objects that may
     * contain the part.
     */
    public void found(Object part) {
        // A part without a mark has no write barrier that could have notified them.
        if (!(part instanceof Marked) && !changed.has(part)) {
            tracker.notifyOthers(part);
        }
        foundShared(part);
    }

    /** As {@link #found(Object)}, for a change that the other durable objects already know of. */
    void foundShared(Object part) {
        SpliceRecorder.distrust(part); // Any record of the indexes at which it was edited is now incomplete.
        drift.found();
        changed.changed(part);
        noteEdit(part);
        markUnlogged();
    }

    /** As {@link #found(Object)}, and notifies the listener. For callers that do not save the state next. */
    void foundOutside(Object part) {
        found(part);
        binding.listener().changedOutside();
    }

    /** As {@link #found(Object)}, for one key of a map or one element of a set. */
    void found(Object collection, @Nullable Object key) {
        if (!changed.has(collection, key)) {
            drift.found();
            addKey(collection, key);
        }
    }

    private void addKey(Object collection, @Nullable Object key) {
        changed.changed(collection, key);
        noteEdit(collection);
        markUnlogged();
    }

    /** In a shared store, notes the objects that a call or transaction has written, before it commits. */
    public void noteWrites(List<Object> written) {
        if (uncommittedWrites != null) {
            uncommittedWrites.add(written);
        }
    }

    void noteEdit(Object part) {
        if (uncommittedEdits != null) {
            uncommittedEdits.add(part);
        }
    }

    /** Takes the writes that other threads have queued, except those to {@linkplain SharedParts shared parts}. */
    void drainOutsideWrites() {
        if (outsideWrites.takeUnknown()) {
            changedAnything();
            markFileStale();
        }
        outsideWrites.drain(found, reportedKey);
    }

    /** Notes that the changed parts are not known. */
    public void changedAnything() {
        changed = ChangedParts.everything();
    }

    /** Notes that the object's state was replaced as a whole, or may differ from the journal in any part. */
    public void replaced() {
        drift.markDiverged();
        changedAnything();
        markUnlogged();
    }

    /** Adds parts that a rollback has restored after they were committed. */
    public void restored(ChangedParts parts) {
        changed.add(parts);
        markUnlogged();
    }

    /** Notes that a transaction has changed the state. Its commit follows, so the change is not unlogged. */
    public void changedInTransaction() {
        drift.markDiverged();
        markFileStale();
    }

    /** Notes that a call on another object has rolled back changes of this one. Called by any thread. */
    public void rolledBack() {
        // The baseline is provisional if it was saved while that call was running, and so may contain its changes.
        if (baseline.isProvisional()) {
            outsideWrites.addUnknown();
        }
    }

    /** Notes that the journal has lost changes to unknown parts. Called by any thread. */
    public void lostUnknown() {
        unlogged = Unlogged.IN_MEMORY;
        outsideWrites.addUnknown();
    }

    /** Notes a change that the next checkpoint file must include. */
    public void markFileStale() {
        // Write only on a change, because every call runs this code and a volatile write costs as much as a lock.
        if (lastFile != LastFile.STALE) {
            lastFile = LastFile.STALE;
        }
    }

    /** Notes a change that both the last checkpoint file and the journal lack. */
    public void markUnlogged() {
        markFileStale();
        markPossiblyUnlogged();
    }

    /** Notes that the journal may lack a change. Encoding the next record will show whether it does. */
    void markPossiblyUnlogged() {
        if (unlogged != Unlogged.IN_MEMORY) {
            unlogged = Unlogged.IN_MEMORY;
        }
    }

    /**
     * Notes that a comparison has found no difference in a part. That proves nothing about the journal if the part is
     * in the file that is being written: its fingerprint is as new as that file, so it may hide an unlogged change.
     */
    void foundUnchanged(Object part) {
        if (onlyInFile.has(part)) {
            UNLOGGED.compareAndSet(this, Unlogged.NONE, Unlogged.IN_PENDING_FILE);
        }
    }

    // ---- queries

    /** Returns whether a change is known that neither the journal nor a durable file has. Called by any thread. */
    public boolean hasUnlogged() {
        return unlogged != Unlogged.NONE || !outsideWrites.isEmpty();
    }

    /** Returns whether the state may have parts that were never saved. */
    public boolean mayHaveNewParts() {
        return !changed.isEmpty() || !onlyInFile.isEmpty() || !outsideWrites.isEmpty();
    }

    /** Returns whether a change is known since the last file was encoded. Called by any thread. */
    boolean isFileStale() {
        return lastFile == LastFile.STALE;
    }

    /** Returns whether a checkpoint is known to be needed, and will contain the whole state. */
    boolean isAllChanged() {
        return outsideWrites.hasUnknown() || (isFileStale() && !changed.isKnown());
    }

    /** Returns whether a checkpoint is known to be needed, and will contain the given part. */
    boolean isKnownToBeChanged(Object part) {
        // Before the first save, the set stands for all parts even if nothing has changed.
        return (isFileStale() || baseline.isSaved()) && changed.has(part);
    }

    /** Returns whether a part is known to have changed since the last file was encoded. */
    boolean isChangedSinceFile(Object part) {
        return changed.has(part) || onlyInJournal.has(part);
    }

    /** Returns the changes that are not saved anywhere yet. */
    public ChangedParts changed() {
        return changed;
    }

    /** Returns the changes that are in the journal, but not yet in a checkpoint file. */
    ChangedParts onlyInJournal() {
        return onlyInJournal;
    }

    /** Returns the changes that are only in the file that is being written. */
    public ChangedParts onlyInFile() {
        return onlyInFile;
    }

    public Baseline baseline() {
        return baseline;
    }

    OutsideWrites outsideWrites() {
        return outsideWrites;
    }

    ReplicaDrift drift() {
        return drift;
    }

    // ---- transitions

    /** Starts from a recovered state. {@code inJournal} is true if the newest checkpoint file has an older state. */
    void recoveredAt(long position, boolean inJournal) {
        baseline.moveTo(position);
        referrers = null;
        changed = ChangedParts.nothing();
        if (inJournal) {
            onlyInJournal = ChangedParts.everything();
        }
    }

    /** Withdraws {@link #markPossiblyUnlogged}, because the journal turns out to have all changes. */
    void forgetUnlogged() {
        UNLOGGED.compareAndSet(this, Unlogged.IN_MEMORY, Unlogged.NONE);
    }

    /** Stops listing the parts that are only in the journal, so that the next file has the whole state. */
    void forgetLoggedParts() {
        if (onlyInJournal.isKnown()) {
            onlyInJournal = ChangedParts.everything();
        }
    }

    /**
     * Notes that a journal record with all pending changes was written. {@code encoded} lists the objects that were
     * encoded for that record.
     */
    void committed(List<Object> encoded) {
        onlyInJournal.add(changed);
        onlyInJournal.add(encoded);
        saved(encoded);
        passToReferrers();
        changed.clear();
        if (!onlyInFile.isEmpty()) {
            // Replaced instead of cleared, because the task that writes the file may hold the same set.
            onlyInFile = ChangedParts.nothing();
        }
        if (unlogged != Unlogged.NONE) {
            unlogged = Unlogged.NONE;
        }
        baseline.setProvisional(binding.object().hasUncompensatedChanges());
    }

    /** Returns the changes since the last file, and starts to collect those for the file after this one. */
    ChangedParts takeForFile() {
        passToReferrers();
        ChangedParts taken = onlyInJournal.merge(changed);
        onlyInFile = changed;
        onlyInJournal = ChangedParts.nothing();
        changed = ChangedParts.nothing();
        // The changes that were only in memory are in this file now.
        unlogged = unlogged == Unlogged.IN_MEMORY ? Unlogged.IN_PENDING_FILE : Unlogged.NONE;
        lastFile = LastFile.CURRENT;
        baseline.fileEncoded();
        baseline.setProvisional(binding.object().hasUncompensatedChanges());
        return taken;
    }

    /** Notes that the file that is being written contains the whole state. */
    void allInFile() {
        onlyInFile = ChangedParts.everything();
    }

    /** Notes that the file that was being written is now durable. */
    void fileAdopted() {
        onlyInFile = ChangedParts.nothing();
        UNLOGGED.compareAndSet(this, Unlogged.IN_PENDING_FILE, Unlogged.NONE);
    }

    /** Marks the contents of a file as changed again, because the file was not written. */
    void fileFailed(ChangedParts taken, List<Object> encoded) {
        changed.add(taken);
        changed.add(encoded);
        onlyInFile = ChangedParts.nothing();
        UNLOGGED.compareAndSet(this, Unlogged.IN_PENDING_FILE, Unlogged.IN_MEMORY);
        markFileStale();
    }

    /** Returns the index of the state; null if it has none. */
    @Nullable
    Referrers referrers() {
        return referrers == null ? null : referrers.get();
    }

    /** Passes the objects that a record or a file has saved to the index, if there is one. */
    void saved(List<Object> encoded) {
        if (referrers != null && referrers() instanceof Referrers index) {
            index.saved(encoded);
        }
    }

    private void passToReferrers() {
        if (referrers != null && referrers() instanceof Referrers index) {
            index.changed.add(changed);
            referrers = index.isUsable() ? referrers : null;
        }
    }

    /** Notes that a record of another process has changed a part. */
    void changedByAnother(Object part) {
        if (referrers != null && referrers() instanceof Referrers index) {
            index.changed.changed(part);
        }
    }

    /** Counts everything as changed, in a standby that takes the place of the primary. */
    void succeed(PendingChanges primary) {
        changedAnything();
        // The store is still as the primary has left it: it may lack a change, or have no state at all.
        if (primary.hasUnlogged()) {
            markPossiblyUnlogged();
        } else {
            forgetUnlogged();
        }
        if (primary.baseline().isConstructed()) {
            baseline().constructed();
        }
        markFileStale();
    }
}
