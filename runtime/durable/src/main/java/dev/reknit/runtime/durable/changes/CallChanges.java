package dev.reknit.runtime.durable.changes;

import dev.reknit.runtime.encoding.write.ObjectTable;
import dev.reknit.runtime.journal.commands.JournalGate.JournaledCall;
import dev.reknit.runtime.state.ChangeTracker;
import dev.reknit.runtime.state.ChangedObjects;
import dev.reknit.runtime.state.Marked;
import dev.reknit.runtime.state.PartOwners;
import dev.reknit.runtime.state.StateParts;
import dev.reknit.runtime.state.Undo;
import dev.reknit.runtime.state.UndoGroup;
import dev.reknit.runtime.state.UndoLog;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads from the undo log which {@linkplain dev.reknit.runtime.durable parts} of one durable object a call has changed,
 * and adds them to the {@link PendingChanges}. The log reports a tracked part as <i>changed</i>. It reports an
 * untracked part as <i>copied</i> if it has copied the part as a precaution, so that only a comparison shows a change.
 * A part is <i>touched</i> if the log itself has found that unwoven code changed it. Guarded by the object's lock.
 *
 * <p>Each of the {@code read} methods has the undo log pass its entries to the overridden methods, which set
 * {@link #foundChange}. A transaction calls those methods directly. {@link #read} is the basic form. The other three
 * serve a call that is read in several pieces: {@link #readInner} and {@link #readSoFar} remember a change in
 * {@link #foundEarlier}, and {@link #readOutermost} includes and clears that flag when the call ends.
 *
 * <p>The table has a <i>fingerprint</i>, a hash of the contents, of each untracked part that it has numbered.
 * {@code table.isChanged} compares a part with its fingerprint and also renews that, so each change is found only once.
 * Its parameter {@code otherwise} is the result if no comparison is possible.
 */
public final class CallChanges implements ChangedObjects {
    private final ObjectTable table;
    private final PendingChanges pending;
    private final WatchList watchList;

    /** The source of the entries that are being read; {@code ORDINARY} between reads. */
    private Source source = Source.ORDINARY;

    /** Whether the entries that are being read contain a change. */
    private boolean foundChange;

    /**
     * Whether an earlier read has found a change of the running call. This is remembered because a part that was
     * compared looks unchanged the next time.
     */
    private boolean foundEarlier;

    /** Whether the last {@link #read} has met an object that may belong to another durable object. */
    private boolean metForeign;

    /**
     * Determines how the copies of untracked parts in the undo log are interpreted. Only command logging needs more
     * than {@link #ORDINARY}. It reads the copies before a command's body, to find the changes since the last call.
     * After the body, it uses the three callbacks to find reasons why a replay might have another effect.
     */
    public interface Source {
        /** A call whose changes are saved as values. */
        Source ORDINARY = new Source() {};

        /** Returns false if the copies were made before any code ran, so that only a known difference is a change. */
        default boolean hasRun() {
            return true;
        }

        /** Returns whether an object without a fingerprint counts as changed; not needed if a replay repeats it. */
        default boolean assumesChange() {
            return true;
        }

        /** Called when a copied part has changed. */
        default void changedCopy(Object part) {}

        /** Called when an object that was never saved has been copied. */
        default void copiedUnsaved(Object object) {}

        /** Called when unwoven code has changed a part that the next call would have compared. */
        default void touchedCompared(Object part) {}
    }

    CallChanges(ObjectTable table, PendingChanges pending, WatchList watchList) {
        this.table = table;
        this.pending = pending;
        this.watchList = watchList;
    }

    // ---- reading the undo log

    /** Reads the entries of an outermost call on the object, and returns whether the call has changed anything. */
    public boolean readOutermost(Source newSource, UndoLog log, int from) {
        boolean changed = read(newSource, log, from) || foundEarlier;
        foundEarlier = false;
        return changed;
    }

    /**
     * Reads the entries of a call that is nested in another call on the object, and returns whether the nested call has
     * changed anything.
     */
    public boolean readInner(Source newSource, UndoLog log, int from) {
        boolean changed = read(newSource, log, from);
        foundEarlier |= changed;
        return changed;
    }

    /** Reads the changes that a running call has made so far, and notes that the journal lacks them. */
    public void readSoFar(Consumer<ChangedObjects> changes) {
        foundChange = false;
        try {
            changes.accept(this);
        } catch (Throwable exhausted) {
            changedAnything();
        }
        if (foundChange) {
            foundEarlier = true;
            pending.markUnlogged();
        }
    }

    /** Reads the undo log entries from index {@code from} on, and returns whether they contain a change. */
    public boolean read(Source newSource, UndoLog log, int from) {
        setSource(newSource);
        metForeign = false;
        foundChange = false;
        try {
            log.changedSince(from, this);
            if (pending.uncommittedWrites != null && foundChange) {
                separateEarlierEdits(log, from);
            }
        } catch (Throwable exhausted) {
            changedAnything();
        }
        setSource(Source.ORDINARY); // A transaction reports its entries one by one.
        return foundChange;
    }

    /** Separates the writes of a call from the earlier edits that it has found in its unwoven arguments. */
    private void separateEarlierEdits(UndoLog log, int from) {
        List<Object> written = WrittenObjects.since(log, from);
        pending.noteWrites(written);
        ChangedParts byCall = ChangedParts.nothing();
        byCall.add(written);
        for (Object each : WrittenObjects.orCopiedSince(log, from)) {
            if (pending.changed().isKnown() && pending.changed().has(each) && !byCall.has(each)) {
                pending.noteEdit(each);
            }
        }
    }

    /** Sets the source only if it differs, because storing a reference costs a fence with most garbage collectors. */
    private void setSource(Source next) {
        if (source != next) {
            source = next;
        }
    }

    /** Returns whether the entries of the last read may contain a change to another durable object. */
    public boolean metForeign() {
        return metForeign;
    }

    /** Counts all parts as changed, because an entry has no known object, or reading the entries has failed. */
    private void changedAnything() {
        pending.changedAnything();
        foundChange = true;
    }

    // ---- entries of the undo log

    @Override
    public void changed(Object object) {
        if (object instanceof Undo) { // An entry whose object is unknown.
            changedAnything();
        } else if (isOurs(object)) { // Also notifies the other owners.
            pending.changed().changed(object);
            foundChange = true;
            refreshIfWatchedArgument(object);
            if (isComparedByCalls(object)) {
                renewFingerprint(object);
            }
        }
    }

    /** Makes the next comparison of a part start from its current contents. */
    private void renewFingerprint(Object part) {
        table.isChanged(part, /* otherwise= */ true);
    }

    /**
     * Returns whether the next call may compare an object with its fingerprint, which must then be current. A call
     * compares all untracked parts if they are few and small, and otherwise those that callers have obtained.
     */
    private boolean isComparedByCalls(Object object) {
        boolean comparesAll = table.compares() && table.comparesLittle();
        return comparesAll || (watchList.hasHandedOut() && !WatchList.isLarge(object));
    }

    @Override
    public void changedElement(Object array, int index) {
        // If possible, only flag the array's fingerprint as outdated, which avoids reading the whole array.
        if (isComparedByCalls(array) || !table.outdate(array)) {
            changed(array);
        } else {
            table.changeTracker().notifyOthers(array);
            pending.changed().changedElement(array, index);
            foundChange = true;
            refreshIfWatchedArgument(array);
        }
    }

    @Override
    public void changed(Object collection, @Nullable Object key) {
        if (isOurs(collection)) {
            pending.changed().changed(collection, key);
            foundChange = true;
        }
    }

    /** The readers of a shared store cannot apply a change of such a key, so there the table is compared instead. */
    @Override
    public void changedMutableKey(Object collection, Object key) {
        if (table.classes().owners().isExclusive()) {
            changed(collection, key);
        } else {
            changed(collection);
        }
    }

    @Override
    public void copied(UndoGroup all) {
        all.forEach(this::copied);
        // These objects are the arguments of a journaled call, which the caller may change later.
        if (all instanceof JournaledCall) {
            all.forEach(watchList::addArgument);
        }
    }

    /**
     * Handles an object that the call may have changed. A numbered part is compared with its fingerprint. An object
     * without a number has no fingerprint, but the call may have added it to the state. So it is watched through its
     * mark, or else remembered as a candidate, and the {@link Source} decides whether it counts as a change.
     */
    @Override
    public void copied(Object object) {
        refreshIfWatchedArgument(object);
        noteIfForeign(object);
        boolean isWatchedByMark = table.watch(object);
        if (!isWatchedByMark && table.isNew(object)) { // Untracked, and without a number.
            watchList.addCandidate(object);
        }
        boolean differs = table.isChanged(object, /* otherwise= */ source.hasRun()); // Renews the fingerprint.
        if (differs) {
            source.changedCopy(object);
            changed(object);
        } else if (source.hasRun() && table.isNew(object)) {
            foundChange |= source.assumesChange();
            source.copiedUnsaved(object);
        }
    }

    @Override
    public void touched(Object part) {
        renewFingerprint(part);
        // Broader than isComparedByCalls: the part may also be a watched argument.
        boolean mayBeComparedNext = table.comparesLittle() || !watchList.isEmpty();
        if (mayBeComparedNext) {
            source.touchedCompared(part);
        }
        changed(part);
    }

    @Override
    public void touchedUnknown() {
        foundChange |= source.assumesChange();
    }

    /** Sets {@link #metForeign} if an object may belong to another durable object. */
    private void noteIfForeign(Object object) {
        if (object instanceof Marked marked) {
            metForeign |= marked.reknit$mark() != 0
                    && (!table.changeTracker().keeps(marked) || ChangeTracker.isShared(marked));
        } else {
            // Without a mark, it can have another owner only if some state has registered itself as one.
            metForeign |= StateParts.isAnyOwned() && (!table.isKnown(object) || PartOwners.mayHaveMoved(object));
        }
    }

    /**
     * Renews the watch list's fingerprint of an argument, so that this change does not look like one outside of calls.
     */
    private void refreshIfWatchedArgument(Object object) {
        if (source.hasRun()) {
            watchList.refreshIfArgument(object);
        }
    }

    /**
     * Routes a change to every durable object that may contain the changed object, and returns whether the caller has
     * to add it to the changes of this one. The others are notified, since their own calls do not see the change. A
     * part that this state shares with its present owner is queued for a search, and counts as a change.
     */
    private boolean isOurs(Object object) {
        noteIfForeign(object);
        table.changeTracker().notifyOthers(object);
        if (!(object instanceof Marked marked) || table.changeTracker().keeps(marked)) {
            return true;
        }
        if (ChangeTracker.isShared(marked)) {
            if (table.isKnown(marked)) {
                // Either the part has returned to this state, or the call has changed it while another object owns it.
                pending.outsideWrites().addShared(marked);
                foundChange = true;
            }
            return false;
        }
        // The sign bit is the watched flag. If it is set, another change tracker expects to be notified of this write,
        // and the object counts here only if this table has numbered it too.
        boolean isWatched = marked.reknit$mark() < 0;
        if (isWatched) {
            ChangeTracker.written(marked);
        }
        return !isWatched || table.isKnown(marked);
    }
}
