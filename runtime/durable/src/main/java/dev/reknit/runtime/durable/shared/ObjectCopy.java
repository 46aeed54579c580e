package dev.reknit.runtime.durable.shared;

import dev.reknit.LockTimeoutException;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.changes.ClosedParts;
import dev.reknit.runtime.durable.changes.ForeignChanges;
import dev.reknit.runtime.durable.changes.UnsavedState;
import dev.reknit.runtime.durable.context.ObjectState;
import dev.reknit.runtime.durable.format.StoredCheckpoint;
import dev.reknit.runtime.durable.lifecycle.DurableObject;
import dev.reknit.runtime.durable.lifecycle.DurableStore;
import dev.reknit.runtime.durable.lifecycle.NewObject;
import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.durable.shared.VersionedStore.Image;
import dev.reknit.runtime.durable.shared.VersionedStore.Version;
import dev.reknit.runtime.encoding.StateReadException;
import dev.reknit.runtime.encoding.compare.StateImage;
import dev.reknit.runtime.encoding.read.GraphDecoding;
import dev.reknit.runtime.encoding.read.LiveParts;
import dev.reknit.runtime.encoding.read.ReturnedCollections;
import dev.reknit.runtime.encoding.types.AfterRecoveryStep;
import dev.reknit.runtime.journal.records.JournalRecord;
import dev.reknit.runtime.state.InstanceLock;
import dev.reknit.runtime.state.UndoLog;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The in-memory state of a {@link SharedObject}, and the stored bytes (its <i>image</i>) that it was recovered from.
 * Any thread may read this copy. Changes need the object's lock.
 *
 * <p><b>Updates.</b> {@link #update} brings the copy to a version that another process has committed. The copy
 * <i>catches up</i> by applying the redo records of that process. If that is not possible it is <i>reloaded</i>, which
 * keeps the Java object and its {@link LiveParts}, and recovers them under a new {@link DurableObject}. Whenever memory
 * may differ from the database, as after a failed commit or a partial catch-up, the image is <i>discarded</i>. It then
 * matches no version, so the next use reloads the object. Each recovery, including that of a reload, calls back
 * {@link #recovering} before it fills the object with a stored state, and {@link #recovered} at its end.
 *
 * <p><b>Removal.</b> A <i>lookup</i> by {@code Checkpoints.get} returns a cached object without querying the database,
 * so a reload may find that the object was removed. If there has been a lookup since the object was last seen in the
 * database, it then starts again with a new state from its factory. Otherwise it <i>ends</i>: it is closed permanently.
 *
 * <p><b>Concurrent reads.</b> Getters read without the lock, and detect concurrent writes by two counters, which are
 * odd while a write may be under way. {@code updates} is odd during an update. {@code changes} is odd then too, and
 * also while a call holds the row, from {@link #beginChanges} to {@link #endCall}.
 */
final class ObjectCopy {
    private static final long MIN_CHECKPOINT_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final SharedHome home;
    final Object self;
    /** The {@link SharedObject}, which is attached to each successive {@link DurableObject}. */
    private final SharedObject extension;
    /** What the constructor has left in the object, which a reload restores before it recovers the state. */
    private final ConstructedState constructed;

    /** Rejects changes without the lock. */
    final ExactParts exact;

    private volatile DurableObject durable;

    private volatile Image image;

    /** Whether the object is closed permanently, by {@link #end}, {@link #close} or {@link #givesWay}. */
    private volatile boolean ended;

    private final AtomicLong changes = new AtomicLong();

    private final AtomicLong updates = new AtomicLong();

    // ---- for reloads

    /** The image that is being loaded. Not null from the beginning of a reload until a reload has succeeded. */
    private volatile @Nullable Image loading;

    /** The state that the running reload replaces; null if its parts cannot be kept. */
    private @Nullable Former replacedState;

    /** The state that the running reload reads; null unless it keeps parts. */
    private @Nullable GraphDecoding reloaded;

    /** The parts of a replaced state, and the {@code ForeignChanges} that knows how they were numbered. */
    private record Former(ForeignChanges numbering, LiveParts parts) {}

    // ---- for a reload that finds no state in the store

    /**
     * Whether the state in memory is still that of the constructor, so that the reload needs no new one. A recovery
     * that finds no state sets this flag. Changes of other processes clear it at once, and those of this process when
     * the next reload begins ({@link #noteOwnChanges}).
     */
    private boolean isPristine;

    /**
     * Whether the store has had a state of the object, so that the object was removed, and is not just new. Each
     * recovery sets this flag to what it has found. Later commits set it to true, and are noticed at the same times as
     * for {@link #isPristine}.
     */
    private boolean wasSaved;

    // ---- for lookups by key

    /**
     * Counts the lookups by {@code Checkpoints.get}. If it exceeds {@link #confirmedLookups}, a lookup may have come
     * after a removal, and its caller expects a new object.
     */
    private final AtomicLong lookups = new AtomicLong();

    /** The value that {@link #lookups} had before the latest SQL statement that found the state up to date. */
    private final AtomicLong confirmedLookups = new AtomicLong();

    /** The key and factory of the lookup; null until {@link #constructedBy} is called. */
    private volatile @Nullable Object key;

    private volatile @Nullable Function<Object, ?> factory;

    // ---- for results and rollbacks

    /** The collections over which callers may be iterating, and which an update must not change in place. */
    private final ReturnedCollections returnedCollections;

    /** Whether a method has returned a collection of the state since the last update. */
    private volatile boolean hasExposedCollection;

    /**
     * The running call's last result that contains a collection. A new collection becomes a part only with the commit,
     * so {@link #endCall} tests this result again.
     */
    private @Nullable Object unsavedResult;

    /** Whether the running call has rolled back changes. */
    private boolean hasRolledBack;

    // ---- for postponing checkpoints

    /** The newest checkpoint file, and the time at which this process found that it had changed. */
    private @Nullable StoredCheckpoint newestFile;

    private long newestFileNanos;

    /**
     * Whether the last update was a reload that found no new checkpoint file. A long journal slows such reloads down,
     * so checkpoints are not postponed while this flag is set.
     */
    private boolean reloadedWithoutNewFile;

    ObjectCopy(SharedHome home, DurableObject durable, Image image, SharedObject extension) {
        this.home = home;
        this.self = Objects.requireNonNull(durable.object());
        this.extension = extension;
        this.constructed = new ConstructedState(durable, self);
        this.returnedCollections = new ReturnedCollections(constructed::keptParts);
        this.durable = durable;
        this.image = image;
        this.wasSaved = isSaved(durable);
        this.isPristine = !wasSaved;
        this.newestFileNanos = home.environment().clock().nanoTime() - MIN_CHECKPOINT_INTERVAL_NANOS;
        this.exact = new ExactParts(this);
        durable.context().extend(extension);
        exact.guard();
    }

    // ---- the two counters

    /** Returns a counter that rises when a call or update begins to change the state, and again when it has ended. */
    long changes() {
        return changes.get();
    }

    /** Returns whether the state may be incomplete or uncommitted at a value of {@link #changes}. */
    static boolean isOpen(long changes) {
        return (changes & 1) != 0;
    }

    void beginChanges() {
        long now = changes.incrementAndGet();
        assert isOpen(now);
    }

    private void endChanges() {
        changes.incrementAndGet();
    }

    /** As {@link #changes}, but counts only the changes by {@link #update}. */
    long updates() {
        return updates.get();
    }

    boolean isUpdating() {
        return isOpen(updates.get());
    }

    // ---- updates

    /**
     * Brings the state to a version. If that fails, the next use of the object tries again.
     *
     * @return false if the version is not {@linkplain Version#isReadable readable}
     */
    boolean update(Version version) {
        if (!version.isReadable()) {
            return false;
        }
        updates.incrementAndGet();
        beginChanges();
        if (hasExposedCollection) {
            hasExposedCollection = false;
            // A caller may be iterating over any collection numbered so far, so the update must change copies.
            returnedCollections.upTo(durable.unsaved().table().last());
        }
        try (Environment.Binding here = home.environment().bind()) {
            UndoLog.apart(() -> catchUpOrReload(version));
            return true;
        } finally {
            durable.lock().changed();
            endChanges();
            updates.incrementAndGet();
        }
    }

    private void catchUpOrReload(Version version) {
        exact.findEdits();
        boolean isIntact = !image.isDiscarded();
        if (tryCatchUp(version)) {
            reloadedWithoutNewFile = false;
            return;
        }
        reloadedWithoutNewFile = true; // Stays set if the reload fails.
        reload(version.open(), isIntact);
        reloadedWithoutNewFile = !noteNewestFile();
    }

    /** Applies the journal records up to a version in place. Returns false if the state has to be replaced. */
    private boolean tryCatchUp(Version version) {
        if (!canApplyRecords()) {
            return false;
        }
        boolean isImageValid = false;
        try {
            if (!version.advance(image, JournalRecord.reader(this::apply))) {
                isImageValid = true; // The version differs by more than journal records, and nothing was applied.
                return false;
            }
            noteForeignRecords();
            isImageValid = finishCatchingUp(version);
            return isImageValid;
        } catch (RuntimeException declined) {
            // Recovery reads the same records, and reports the failure if they are at fault.
            noteForeignRecords();
            return false;
        } finally {
            if (!isImageValid) {
                image.discard();
            }
        }
    }

    /** Notes that the store has records of another process, and that some of them may have been applied. */
    private void noteForeignRecords() {
        isPristine = false;
        wasSaved = true;
    }

    /** Returns false if the records' writer declares other field types, as another version of the application may. */
    private boolean finishCatchingUp(Version version) {
        if (!version.hasDeclarations(foreignChanges().declarations())) {
            return false;
        }
        foreignChanges().finish(returnedCollections);
        constructed.resetAfterCatchUp();
        extension.recovered(/* foundAny= */ true); // Notes which outboxes have messages now.
        return true;
    }

    /** Records can be applied only to an intact, recovered state that already has a position in the journal. */
    private boolean canApplyRecords() {
        return !image.isDiscarded()
                && durable.context().isReady()
                && durable.log().last() != 0
                && foreignChanges().canApply();
    }

    /**
     * Applies a redo record of this object alone, or accepts its declaration. Any other record throws, which forces a
     * reload.
     */
    private void apply(JournalRecord record) {
        long number = durable.log().number();
        if (record instanceof JournalRecord.Commit redo
                && redo.commit().sections().size() == 1
                && redo.commit().sections().get(0).object() == number) {
            foreignChanges().apply(record.position(), redo.commit().sections().get(0), returnedCollections);
        } else if (!(record instanceof JournalRecord.Declared declared && declared.object() == number)) {
            throw new StateReadException("Only a recovery can read the record at position " + record.position());
        }
        durable.store().index().read(record);
    }

    /**
     * Returns the object that applies the records of other processes to the state, and creates it on first use. A part
     * with unsaved fields prevents that, unless its class is listed as {@link UnsavedFields#INDEPENDENT} of the state.
     */
    ForeignChanges foreignChanges() {
        return durable.unsaved().foreign(UnsavedFields.INDEPENDENT);
    }

    // ---- reloads

    /**
     * Closes the current {@code DurableObject}, and recovers the same Java object from an image under a new one. If the
     * image has no state, there are three cases:
     *
     * <ul>
     *   <li>An object that {@link #isPristine} keeps the state of its constructor.
     *   <li>An object that was never saved, or that was looked up again, gets a new state from its factory.
     *   <li>Any other object ends, because it was removed.
     * </ul>
     *
     * @param isIntact whether the image was valid before this update, so that no failed call has left changes
     */
    private void reload(Image next, boolean isIntact) {
        DurableObject former = durable;
        DurableStore store = home.open(former.type(), former.identity(), next);
        closeFormer(former, next);
        DurableObject successor = home.assemble(new NewObject(self, former.type(), former.identity()), store);
        try {
            List<String> formerNames = store.contents()
                    .resolver()
                    .begin(former.identity(), former.type().formerNames());
            boolean isSaved = isSaved(successor);
            boolean needsNewState = !isSaved && !isPristine;
            StateImage initial = needsNewState ? constructAgain() : null;
            if (needsNewState && initial == null) {
                end(removed(former.identity()));
                return;
            }

            // Keep the live parts, unless the new image does not continue the history of the old one.
            if (next.follows(image)) {
                replacedState = new Former(
                        foreignChanges(),
                        foreignChanges().takeParts(constructed.keptParts(), returnedCollections, isIntact));
            }
            replaceDurable(former, successor, store);
            successor.listen(formerNames);
            refill(former, successor, initial);
            if (reloaded != null) {
                foreignChanges().findEditsDuring(reloaded);
            }
            exact.reloaded();
            isPristine = !isSaved;
            wasSaved = isSaved;
            image = next;
            loading = null;
        } catch (Throwable failure) {
            successor.end("it could not be reloaded");
            throw failure;
        } finally {
            replacedState = null;
            reloaded = null;
        }
    }

    /** Closes the {@code DurableObject} that a reload replaces. */
    private void closeFormer(DurableObject former, Image next) {
        noteOwnChanges(former, !image.isDiscarded(), former.unsaved().pending().hasUnlogged());
        loading = next;
        image.discard();
        former.end("another process has changed it, so it was reloaded. Change it only through its methods");
        former.store().liveObjects().leave(former);
    }

    /**
     * Brings {@link #isPristine} and {@link #wasSaved} up to date with the calls of this process. With a discarded
     * image, the state may have changed, and it is unknown whether it was committed.
     */
    private void noteOwnChanges(DurableObject former, boolean isImageIntact, boolean hasUnlogged) {
        if (former.checkpointer().isUsed() || hasUnlogged || !isImageIntact) {
            isPristine = false;
        }
        if (isImageIntact && isSaved(former)) {
            wasSaved = true;
        }
    }

    static boolean isSaved(DurableObject object) {
        return object.context().store().hasAnythingOf(object.identity());
    }

    /** Returns the state of a newly constructed object; null if this object must be closed permanently instead. */
    private @Nullable StateImage constructAgain() {
        if (wasSaved && lookups.get() == confirmedLookups.get()) {
            return null; // The object was removed, and no lookup since then expects a new one.
        }
        Object fresh = constructDetached();
        return fresh == null ? null : StateImage.of(fresh, durable.context().types());
    }

    /** Runs the factory for an instance that is not durable. Returns null if the factory is not known yet. */
    private @Nullable Object constructDetached() {
        Function<Object, ?> known = factory;
        return known == null
                ? null
                : home.constructDetached(durable.identity(), () -> known.apply(Objects.requireNonNull(key)));
    }

    private void replaceDurable(DurableObject former, DurableObject successor, DurableStore store) {
        successor.context().extend(extension);
        successor.origin().succeed(former.origin());
        store.liveObjects().claim(successor);
        durable = successor;
        exact.guard();
        isPristine = false; // Stays cleared if the reload fails after it has begun to change the object.
    }

    /**
     * Resets the Java object to its constructed state, and recovers it.
     *
     * @param initial the state of a newly constructed object, if the store has none; otherwise null
     */
    private void refill(DurableObject former, DurableObject successor, @Nullable StateImage initial) {
        ClosedParts.refill(self, former.unsaved().table().changeTracker(), () -> {
            constructed.resetForReload();
            if (initial != null) {
                initial.fill(self);
                AfterRecoveryStep.recovered(self); // Runs the @AfterRecovery methods.
            }
            successor.recover(self);
        });
    }

    /** Lets a reload reuse the live parts, provided that the stored state still gives them the same numbers. */
    void recovering(GraphDecoding state, long base, long position) {
        foreignChanges().recovering(state.stored(), base, position);
        Former former = replacedState;
        if (former != null && foreignChanges().continuesNumbersOf(former.numbering)) {
            state.share(former.parts);
            reloaded = state;
        } else {
            state.share(null);
            returnedCollections.upTo(0); // No live part is reused, so no caller has a collection of the new state.
        }
    }

    /** Notes that a recovery has succeeded. */
    void recovered(Set<String> outboxesWithMessages) {
        ForeignChanges _ = foreignChanges(); // Created now, to see the first record of a new object.
        durable.unsaved().table().reloaded().isShared = true;
        Objects.requireNonNullElse(loading, image).recovered(outboxesWithMessages);
        if (!isUpdating()) {
            newestFile = durable.calls().newestFile(); // The age of the file that was loaded first is unknown.
        }
    }

    /**
     * Runs a task on the current {@link DurableObject}, under its lock. Skips the task if the last reload has failed;
     * the next use of the object retries that reload.
     */
    void betweenReloads(Runnable task) {
        InstanceLock lock = durable.lock();
        boolean isLocked = lock.await();
        try {
            if (loading == null) {
                task.run();
            }
        } finally {
            if (isLocked) {
                lock.unlock();
            }
        }
    }

    // ---- commits and checkpoints

    /** Notes that the database has committed all writes of this process. */
    void committed() {
        foreignChanges().committed();
    }

    /**
     * Searches for changes that the journal lacks.
     *
     * @param isThorough whether to run the additional comparisons that precede the release of an object
     */
    boolean findChanges(boolean isThorough) {
        UnsavedState unsaved = durable.unsaved();
        // The first test is true for any change since the last checkpoint file. The second is true only while changes
        // wait for a record. The watch list is suspended, so that the parts that are read do not count as handed out.
        return durable.context().isReady()
                && unsaved.watchList()
                        .suspend(() -> unsaved.findChanges(isThorough, /* logsFirst= */ true)
                                && unsaved.pending().mayHaveNewParts());
    }

    /**
     * Returns whether a checkpoint that the size of the journal calls for should wait. Each checkpoint makes the other
     * processes reload the object, whereas catching up does not depend on that size.
     */
    boolean postponesCheckpoint() {
        return !reloadedWithoutNewFile
                && home.environment().clock().nanoTime() - newestFileNanos < MIN_CHECKPOINT_INTERVAL_NANOS
                && !durable.unsaved().volume().isOverdue();
    }

    /** Notes that this process may have written a checkpoint. */
    void checkpointed() {
        boolean _ = noteNewestFile();
    }

    /** Returns whether the newest checkpoint file has changed. */
    private boolean noteNewestFile() {
        StoredCheckpoint file = durable.calls().newestFile();
        boolean isNew = file != null && (newestFile == null || newestFile.number() != file.number());
        if (isNew) {
            newestFile = file;
            newestFileNanos = home.environment().clock().nanoTime();
        }
        return isNew;
    }

    // ---- results and rollbacks

    /** Notes the result of a getter, which cannot have made a copy. Needs no lock. */
    void returnedByGetter(@Nullable Object result) {
        exact.returned(result);
        if (!hasExposedCollection && ResultKinds.exposesCollection(result, _ -> true)) {
            hasExposedCollection = true;
        }
    }

    /** Notes the result of a call. A collection in it matters only if it is a part, now or after the commit. */
    void returnedByCall(Object result) {
        exact.returned(result);
        if (!hasExposedCollection && ResultKinds.exposesCollection(result, _ -> true)) {
            noteIfPart(result);
            unsavedResult = isOpen(changes()) ? result : null;
        }
    }

    private void noteIfPart(@Nullable Object result) {
        if (result != null
                && ResultKinds.exposesCollection(result, durable.unsaved().table()::isKnown)) {
            hasExposedCollection = true;
        }
    }

    void rolledBack() {
        hasRolledBack = true;
    }

    /** Ends the changes of a call, after its commit or rollback. */
    void endCall() {
        try {
            noteIfPart(unsavedResult);
            // No stored state could show later that a difference is only the trace of such a call.
            if (image.isDiscarded() || (hasRolledBack && !isSaved(durable))) {
                exact.acceptChanges();
            }
        } finally {
            unsavedResult = null;
            hasRolledBack = false;
            endChanges();
        }
    }

    // ---- the factory, and lookups by key

    void constructedBy(Object requestedKey, Function<Object, ?> requestedFactory) {
        key = requestedKey;
        factory = requestedFactory;
    }

    /** Creates a second instance with the state of an image, which is only for reading. Needs no lock. */
    Object instantiate(Image state) {
        DurableObject live = durable;
        if (factory == null) {
            throw new LockTimeoutException(live + " is held by the call that has loaded it. Try again");
        }
        return ReadOnlyInstance.create(home, live, state, this::constructDetached);
    }

    void countLookup() {
        lookups.incrementAndGet();
    }

    long lookups() {
        return lookups.get();
    }

    /**
     * Notes that a query has shown the object's current state. The lookups before that query have thus returned an
     * object that existed, and give it no new state if it is removed later.
     */
    void confirmLookups(long earlierLookups) {
        if (earlierLookups > confirmedLookups.get()) {
            confirmedLookups.accumulateAndGet(earlierLookups, Math::max);
        }
    }

    // ---- the end

    /** Closes the object in favour of another, if a container or a recovery constructed it and it is unused. */
    boolean givesWay(DurableObject to) {
        if (durable.lock().tryLock()) {
            try {
                ended |= durable.origin().givesWay(to);
            } finally {
                durable.lock().unlock();
            }
        }
        return ended;
    }

    /** Rejects changes from now on, and never reloads the object again. Waits for a running call. */
    void end(String why) {
        InstanceLock lock = durable.lock();
        lock.refuse(why); // Called before lock(), because refuse() detects a deadlock while it waits.
        lock.lock();
        try {
            ended = true;
            durable.context().fenceAndClose(why);
            durable.store().liveObjects().leave(durable);
        } finally {
            lock.unlock();
        }
    }

    /** Called when the store is closed. A running call may still commit, but no later call locks the row. */
    void beginClosing() {
        ended = true;
    }

    /** Rejects the changes of an ended copy if its store is closed, since nothing would commit them. */
    void closeIfClosing() {
        if (home.isClosed()) {
            durable.context().fenceForClosedStore();
            durable.close();
        }
    }

    static String removed(Identity identity) {
        return identity + " is no longer in its store. Checkpoints.get creates a new object";
    }

    /** Returns whether the object was closed permanently, or its first recovery has failed. */
    boolean hasEnded() {
        DurableObject current = durable;
        ObjectState state = current.context().state();
        boolean isClosed = state == ObjectState.CLOSED || state == ObjectState.FAILED;
        // A reload also closes a DurableObject. The last two tests exclude a reload that is unfinished, and one that
        // has finished since this method read the field.
        return ended || (isClosed && loading == null && current == durable);
    }

    DurableObject durable() {
        return durable;
    }

    Image image() {
        return image;
    }

    ConstructedState constructed() {
        return constructed;
    }
}
