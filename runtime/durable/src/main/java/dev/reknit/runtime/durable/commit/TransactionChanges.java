package dev.reknit.runtime.durable.commit;

import dev.reknit.RefusedCallException;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.atomic.AtomicUnit;
import dev.reknit.runtime.durable.changes.CommitView;
import dev.reknit.runtime.durable.changes.WrittenObjects;
import dev.reknit.runtime.durable.context.MovableObject;
import dev.reknit.runtime.durable.context.ObjectContext;
import dev.reknit.runtime.encoding.types.FixedObjects;
import dev.reknit.runtime.event.AtomicEvent;
import dev.reknit.runtime.state.ChangeTracker;
import dev.reknit.runtime.state.ChangedObjects;
import dev.reknit.runtime.state.InstanceLock;
import dev.reknit.runtime.state.Marked;
import dev.reknit.runtime.state.StateParts;
import dev.reknit.runtime.state.StateRoots;
import dev.reknit.runtime.state.Undo;
import dev.reknit.runtime.state.UndoGroup;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.state.VerificationMode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Searches the undo log for the durable objects that a transaction (a {@linkplain dev.reknit.runtime.durable unit}) has
 * changed, and enlists their stores. Rejects a change to a part of an object that the transaction has not locked,
 * because other threads may have seen that change, or saved it without the transaction's other changes. Not
 * thread-safe.
 *
 * <p>{@link #join} runs these steps when the transaction commits:
 *
 * <ol>
 *   <li>It locks the idle owners of changed unwoven parts. All durable objects that the transaction has locked by then
 *       are the {@link #targets}, including those that it has only read.
 *   <li>{@link UnlockedParts} checks the changes to parts of the objects that are not locked.
 *   <li>The undo log passes its entries to the overridden methods. They add each part to its owner's pending changes,
 *       and the owner to the set {@link #toCommit}.
 *   <li>Four further searches extend that set by the objects whose changes the undo log does not show. A mere suspicion
 *       must not make the transaction fail, so it counts only for an object that can take part in the commit: the
 *       object is still being saved, and {@link #canCommitWithOthers}.
 *   <li>Each object in the set is added to the {@link StoreParticipant} of its store, which writes the changes later.
 * </ol>
 */
public final class TransactionChanges implements ChangedObjects {
    private final AtomicUnit unit;

    /**
     * The durable objects that the transaction has locked. The next two fields hold the same objects in other forms:
     * {@code target.calls()} is the journal of an object, and {@code journal.forCommit()} is its state.
     */
    private final List<CommitTarget> targets = new ArrayList<>(4);

    /** The journals of the {@link #targets}. */
    private final List<CallJournal> locked = new ArrayList<>(4);

    /** The {@link #locked} journals, by the change tracker that identifies the owner of a tracked part. */
    private final Map<ChangeTracker, CallJournal> byTracker = new IdentityHashMap<>(4);

    /** The {@link #locked} journals that must commit, because their objects have changed or may have. */
    private final Set<CallJournal> toCommit = Collections.newSetFromMap(new IdentityHashMap<>(4));

    /**
     * Whether the transaction may have changed an object that is not durable itself, for {@link
     * #enlistWithUnsavedParts}. That is so if the undo log reports such an object or an unknown one, or has skipped one as being no part.
     */
    private boolean mayHaveChangedPart;

    /** The changes of parts that have had several owners, which wait for one search of each; null after that. */
    private @Nullable List<Report> ofMovedParts = List.of();

    private record Report(Object part, Predicate<CommitView> mayHave, Consumer<CommitView> addParts) {}

    private TransactionChanges(AtomicUnit unit) {
        this.unit = unit;
        unit.forEachLock(each -> {
            if (each.listener() instanceof CommitTarget target) {
                CommitView state = target.calls().forCommit();
                targets.add(target);
                locked.add(target.calls());
                byTracker.put(state.table().changeTracker(), target.calls());
                // The undo log may have skipped an object that has become a part since.
                mayHaveChangedPart |= state.parts().takeAssumedOutside();
            }
        });
    }

    /**
     * Enlists the stores of all durable objects that a transaction has changed.
     *
     * @throws IllegalStateException if one of the objects is not saved
     */
    public static void join(AtomicUnit unit, UndoLog log) {
        List<Object> savedSeparately = StateParts.isAnyOwned() ? OtherOwners.lock(unit, log) : List.of();
        TransactionChanges found = new TransactionChanges(unit);
        UnlockedParts.check(unit, log, found.locked, savedSeparately);
        log.changedSince(0, found);
        found.addMoved();
        found.addUntracked();
        found.addAudited();
        found.addGiven(log);
        found.addRemoved();
        found.addConstructed();
        found.noteSharedWrites(log);
        found.enlistStores();
        if (VerificationMode.isOn()) {
            found.verifyUnchanged();
        }
        found.describeToTransaction();
    }

    /** If the outcome of the commit stays unknown, a reload must reset these writes, and not take them for edits. */
    private void noteSharedWrites(UndoLog log) {
        List<Object> written = null;
        for (CallJournal each : locked) {
            if (each.object().store().isOfOneObject() && (toCommit.contains(each) || mayHaveChangedNewPart(each))) {
                written = written != null ? written : WrittenObjects.since(log, 0);
                each.forCommit().pending().noteWrites(written);
            }
        }
    }

    private void enlistStores() {
        if (unit.sharedListing != null && !toCommit.isEmpty()) {
            throw new RefusedCallException(unit + " was rolled back: it has listed the keys of " + unit.sharedListing
                    + " and changed an object, while another process may add a key. List the keys before the call, or"
                    + " keep the keys or their number in a durable object");
        }
        for (CommitTarget each : targets) {
            if (toCommit.contains(each.calls())) {
                enlistChanged(each);
            }
        }
        if (mayHaveChangedPart) {
            enlistWithUnsavedParts();
        }
    }

    private void enlistChanged(CommitTarget target) {
        ObjectContext object = target.calls().object();
        if (!object.isReady()) {
            throw new IllegalStateException(unit + " was rolled back: it has changed " + object
                    + ", which is not saved: " + object.whyNotReady());
        }
        enlist(target);
    }

    /**
     * Enlists each object that may have parts which no checkpoint contains yet. For such a part, passed as an argument
     * of a command, the journal has only its value at the time of the call. The transaction may have changed the part
     * since, so the object has to commit it.
     */
    private void enlistWithUnsavedParts() {
        for (CommitTarget target : targets) {
            CallJournal each = target.calls();
            if (!toCommit.contains(each) && mayHaveChangedNewPart(each)) {
                enlist(target);
            }
        }
    }

    private boolean mayHaveChangedNewPart(CallJournal journal) {
        return mayHaveChangedPart
                && journal.object().isReady()
                && canCommitWithOthers(journal)
                && journal.forCommit().pending().mayHaveNewParts();
    }

    private void enlist(CommitTarget target) {
        ObjectContext object = target.calls().object();
        object.lock().changed();
        MovableObject movable = MovableObject.of(object.lock());
        StoreParticipant participant = new StoreParticipant(object.store());
        if (movable == null) {
            unit.enlist(participant).add(target); // The transaction may already have a participant for this store.
        } else {
            participant.add(target);
            unit.enlist(movable.participant(participant));
        }
    }

    /**
     * Returns whether an object can commit together with the other locked objects. An object of a shared store can
     * commit only with other objects of that store, so a merely suspected change must not enlist it together with any
     * other object.
     */
    private boolean canCommitWithOthers(CallJournal journal) {
        boolean isInSharedStore = journal.object().store().isOfOneObject();
        if (isInSharedStore) {
            String store = journal.object().type().store();
            for (CallJournal each : locked) {
                if (!each.object().isMovable() || !each.object().type().store().equals(store)) {
                    return false;
                }
            }
        }
        return true;
    }

    /**
     * Verifies the locked objects that appear unchanged, since an object whose change was missed would take no part in
     * the commit. An object with older unsaved changes is verified later.
     */
    private void verifyUnchanged() {
        for (CallJournal each : locked) {
            CommitView state = each.forCommit();
            if (!toCommit.contains(each)
                    && each.object().saves()
                    && state.hasCheckpoint()
                    && !state.pending().mayHaveNewParts()) {
                each.verify(unit, null);
            }
        }
    }

    /** Passes the number of changed objects to the transaction's meters, and their names if a listener wants them. */
    private void describeToTransaction() {
        unit.changed(toCommit.size());
        if (Environment.current().wants(AtomicEvent.Committed.class)) {
            unit.describe(locked.stream()
                    .filter(toCommit::contains)
                    .map(CallJournal::toString)
                    .collect(Collectors.joining(", ")));
        }
    }

    // ---- changes that the undo log does not show

    /**
     * Adds the objects whose untracked parts have changed. The undo log misses a change that was made through a
     * reference from before the transaction, such as one in a field of a service.
     */
    private void addUntracked() {
        for (CallJournal each : locked) {
            boolean isAlone = locked.size() == 1;
            if (each.object().saves() && (isAlone || canCommitWithOthers(each))) {
                compareUntracked(each);
            }
        }
    }

    private void compareUntracked(CallJournal journal) {
        CommitView view = journal.forCommit();
        Consumer<Object> addPart =
                part -> addChanged(journal, state -> state.pending().found(part));
        boolean mayHaveNewParts = view.compareAfterCall(addPart);
        if (mayHaveNewParts) {
            addChanged(journal);
        }
    }

    /**
     * Adds the objects that may be written by reflection. The undo log misses such writes, but the commit finds them by
     * comparing all parts (an audit).
     */
    private void addAudited() {
        for (CallJournal each : locked) {
            if (each.forCommit().isAlwaysAudited() && each.object().saves() && canCommitWithOthers(each)) {
                addChanged(each);
            }
        }
    }

    /**
     * Adds the objects that the transaction has removed. They take part in the commit so that the journal record names
     * them.
     */
    private void addRemoved() {
        for (CallJournal each : locked) {
            if (each.object().isRemovedInTransaction()) {
                addChanged(each);
            }
        }
    }

    /**
     * Adds the objects that exist only as constructed: those that the transaction has constructed and, if it has
     * changed any object, those that have had a journaled call, or to which a change refers.
     */
    private void addConstructed() {
        for (int known = -1; known < toCommit.size(); ) { // An added object may refer to further ones.
            known = toCommit.size();
            for (CommitTarget target : targets) {
                CallJournal each = target.calls();
                if (!toCommit.contains(each)
                        && (target.isNewInTransaction() || (known > 0 && each.isOnlyConstructed() && isNeeded(each)))
                        && canCommitWithOthers(each)) {
                    addChanged(each);
                }
            }
        }
    }

    private boolean isNeeded(CallJournal constructed) {
        Object root = Objects.requireNonNull(constructed.object().object());
        return constructed.hasCallIn(unit)
                || toCommit.stream().anyMatch(each -> each.forCommit().mayReferTo(root));
    }

    /** A part that all its former owners lack belongs to the owner in its mark, like any other part. */
    private void addMoved() {
        List<Report> reports = Objects.requireNonNull(ofMovedParts);
        ofMovedParts = null;
        if (reports.isEmpty()) {
            return;
        }
        Map<Object, CommitView> otherHolders = AliasedParts.otherHolders(
                reports.stream().map(Report::part).toList(),
                (state, search) -> UnlockedParts.runIfIdle(state, unit, search));
        for (Report each : reports) {
            CallJournal owner = byTracker.get(ChangeTracker.of(each.part));
            if (owner != null && !otherHolders.containsKey(each.part)) {
                addChanged(owner, each.addParts);
            } else {
                reportToOwner(each.part, each.mayHave, each.addParts);
            }
        }
    }

    // ---- entries of the undo log

    @Override
    public void changed(Object object) {
        reportToOwner(
                object, each -> each.mayHave(object), each -> each.callChanges().changed(object));
    }

    @Override
    public void changed(Object collection, @Nullable Object key) {
        reportToOwner(
                collection,
                each -> each.mayHave(collection),
                each -> each.callChanges().changed(collection, key));
    }

    @Override
    public void changedMutableKey(Object collection, Object key) {
        reportToOwner(
                collection,
                each -> each.mayHave(collection),
                each -> each.callChanges().changedMutableKey(collection, key));
    }

    @Override
    public void changedElement(Object array, int index) {
        reportToOwner(
                array, each -> each.mayHave(array), each -> each.callChanges().changedElement(array, index));
    }

    /**
     * Omits the unchanged parts of objects that are not locked, such as an argument that the transaction has only read.
     */
    @Override
    public void copied(UndoGroup all) {
        Set<Object> foreign = Collections.newSetFromMap(new IdentityHashMap<>(0));
        all.forEach(each -> {
            ChangeTracker tracker = ChangeTracker.of(each);
            if (tracker == null
                    || byTracker.containsKey(tracker)
                    || !ChangeTracker.sharing(each).isEmpty()) {
                copied(each);
            } else {
                foreign.add(each);
            }
        });
        if (!foreign.isEmpty()) {
            all.forEachChanged(each -> {
                if (foreign.remove(each)) {
                    copied(each);
                }
            });
        }
    }

    @Override
    public void copied(Object object) {
        if (isImmutableAndForeign(object)) {
            return;
        }
        reportToOwner(
                object,
                each -> each.mayHaveChanged(object),
                each -> each.callChanges().changed(object));
    }

    /**
     * Returns whether an object is an immutable part that has no single, locked owner. A call copies such a part only
     * to reach the objects behind it, which are reported separately.
     */
    private boolean isImmutableAndForeign(Object object) {
        ChangeTracker tracker = ChangeTracker.of(object);
        return tracker != null
                && (!byTracker.containsKey(tracker)
                        || !ChangeTracker.sharing(object).isEmpty())
                && !InstanceLock.isDurable(object)
                && FixedObjects.isFixed(object);
    }

    @Override
    public void touched(Object part) {
        reportToOwner(
                part, each -> each.mayHave(part), each -> each.callChanges().touched(part));
    }

    @Override
    public void touchedUnknown() {
        mayHaveChangedPart = true;
    }

    /**
     * Reports a change to the durable object that contains the changed object. There are three cases:
     *
     * <ul>
     *   <li>The object's mark names one owner, which is locked. That owner gets the change.
     *   <li>The owner is not locked, or the object has had several. {@link #onlyOwner} searches their states.
     *   <li>The object is untracked and so names no owner, or the search finds none. Every locked state that may
     *       contain the object gets the change.
     * </ul>
     *
     * @param mayHave tests a state in the third case
     * @param addParts adds the change to a state
     */
    private void reportToOwner(Object object, Predicate<CommitView> mayHave, Consumer<CommitView> addParts) {
        mayHaveChangedPart |= !InstanceLock.isDurable(object);
        if (ofMovedParts != null && object instanceof Marked part && ChangeTracker.isShared(part)) {
            ofMovedParts = ofMovedParts.isEmpty() ? new ArrayList<>() : ofMovedParts;
            ofMovedParts.add(new Report(object, mayHave, addParts));
            return;
        }
        ChangeTracker tracker = ChangeTracker.of(object);
        if (tracker != null) {
            CallJournal owner = byTracker.get(tracker);
            List<ChangeTracker> others = ChangeTracker.sharing(object); // Other objects that have contained it.
            if (owner == null || !others.isEmpty()) {
                owner = onlyOwner(object, tracker, others);
            }
            if (owner != null) {
                addChanged(owner, addParts);
                return;
            }
            // Notify its last owner, in case the object becomes part of that owner's state again.
            ChangeTracker.written((Marked) object);
        }
        for (CallJournal each : locked) {
            if (object instanceof Undo || mayHave.test(each.forCommit())) { // An Undo stands for an unknown object.
                addChanged(each, addParts);
            }
        }
    }

    /**
     * Returns the durable object that contains a part now, among all that once contained it; null if there is none.
     * This searches their states, and is only needed for parts that were moved, or were created by a call on another
     * object.
     */
    private @Nullable CallJournal onlyOwner(Object part, ChangeTracker tracker, List<ChangeTracker> others) {
        List<ChangeTracker> unsearched = new ArrayList<>(others);
        unsearched.add(tracker);
        CallJournal lockedOwner = searchLocked(part, CommitView.of(tracker), unsearched);
        // If a locked object commits the change, the others are searched only while idle, since waiting could deadlock.
        boolean isCommittedByLocked = lockedOwner != null // A locked candidate contains the part.
                || byTracker.containsKey(tracker) // Its last owner is locked, and has dropped it.
                || (!others.isEmpty() && isInAnyLocked(part)); // It has moved before, and is now in a locked object.
        // The remaining candidates are not locked, so the transaction is rejected if one of them still contains the
        // part.
        for (ChangeTracker each : unsearched) {
            CommitView state = CommitView.of(each);
            if (state != null && UnlockedParts.lockAndSearch(state, part, unit, isCommittedByLocked)) {
                throw lockedOwner == null
                        ? notLocked(unit, part, state.object())
                        : shared(unit, part, state.object(), lockedOwner.object());
            }
        }
        return lockedOwner;
    }

    /**
     * Returns the locked object that contains a part; null if there is none.
     *
     * @param unsearched the objects that once contained the part; this method removes the locked ones
     * @throws RefusedCallException if two of them contain the part
     */
    private @Nullable CallJournal searchLocked(
            Object part, @Nullable CommitView lastOwner, List<ChangeTracker> unsearched) {
        // The transaction may be moving the part out of an owner that is closed, into any locked object.
        boolean searchesAll = lastOwner != null && lastOwner.isClosed();
        CallJournal found = null;
        for (CallJournal each : locked) {
            boolean isCandidate = unsearched.remove(each.forCommit().table().changeTracker());
            if ((isCandidate || searchesAll) && each.forCommit().has(part)) {
                if (found != null) {
                    throw shared(unit, part, found.object(), each.object());
                }
                found = each;
            }
        }
        return found;
    }

    private boolean isInAnyLocked(Object part) {
        return locked.stream().anyMatch(each -> each.forCommit().has(part));
    }

    /** Counts a durable object as changed, without naming a part. */
    private void addChanged(CallJournal journal) {
        addChanged(journal, _ -> {});
    }

    /** Counts a durable object as changed, and lets {@code addParts} add the changed parts to its state. */
    private void addChanged(CallJournal journal, Consumer<CommitView> addParts) {
        if (toCommit.add(journal)) {
            journal.forCommit().pending().changedInTransaction();
        }
        addParts.accept(journal.forCommit());
    }

    // ---- errors

    static RefusedCallException notLocked(AtomicUnit unit, Object part, ObjectContext owner) {
        return new RefusedCallException(unit + " was rolled back: it has changed " + name(part) + ", which belongs to "
                + owner + ", without locking that object. Change it in a method of that object, or pass that"
                + " object to the atomic method");
    }

    /**
     * Returns the exception for a part that two objects share. Recovery would create two copies, and a change of one
     * would no longer change the other.
     */
    static RefusedCallException shared(Object call, Object part, ObjectContext one, ObjectContext other) {
        return new RefusedCallException(call + " was rolled back: " + name(part) + " belongs to both " + one + " and "
                + other
                + ", and each would have its own copy after a restart. Keep it in one of them, and a copy or its key"
                + " in the other; or make it durable itself, with @Checkpointed and a @Key; or make it"
                + " immutable, with final fields. To move it, add and remove it in one @Atomic method");
    }

    private static String name(Object part) {
        return part.getClass().getSimpleName() + "@" + Integer.toHexString(System.identityHashCode(part));
    }

    /** Adds the objects of which the transaction has received a part that was changed by reflection. */
    private void addGiven(UndoLog log) {
        for (int i = 0; i < locked.size() && !StateRoots.arguments(log).isEmpty(); i++) {
            CallJournal each = locked.get(i);
            boolean commits = toCommit.contains(each);
            if ((commits || (each.object().saves() && canCommitWithOthers(each)))
                    && each.forCommit().given(log, /* from= */ 0, commits)) {
                addChanged(each);
            }
        }
    }
}
