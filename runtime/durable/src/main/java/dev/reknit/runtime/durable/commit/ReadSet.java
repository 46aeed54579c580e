package dev.reknit.runtime.durable.commit;

import dev.reknit.AtomicConflictException;
import dev.reknit.CheckpointDeadlockException;
import dev.reknit.LockTimeoutException;
import dev.reknit.RefusedCallException;
import dev.reknit.runtime.atomic.AtomicUnit;
import dev.reknit.runtime.durable.changes.CommitView;
import dev.reknit.runtime.durable.context.ObjectContext;
import dev.reknit.runtime.encoding.types.FixedObjects;
import dev.reknit.runtime.encoding.types.LibraryTypes;
import dev.reknit.runtime.encoding.write.GraphWalk;
import dev.reknit.runtime.encoding.write.ObjectTable;
import dev.reknit.runtime.event.Site;
import dev.reknit.runtime.internal.Unloading;
import dev.reknit.runtime.state.ChangeTracker;
import dev.reknit.runtime.state.CopyRules;
import dev.reknit.runtime.state.InstanceLock;
import dev.reknit.runtime.state.Marked;
import dev.reknit.runtime.state.ReadLog;
import dev.reknit.runtime.state.TrackedCollection;
import dev.reknit.runtime.state.UndoLog;
import java.lang.invoke.VarHandle;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The durable objects that an outermost atomic call has read without their locks. Not thread-safe.
 *
 * <p><b>Idea.</b> Writes are locked, and reads are validated (Kung and Robinson, "On Optimistic Methods for Concurrency
 * Control", TODS 1981). The first read of an object notes its {@linkplain InstanceLock#version version}. That version
 * must be the same when the call locks the object, or else when its body has ended, at a moment when no other call
 * holds the object. The call has all its locks by then, so it is serialized at the start of {@link #validate}.
 *
 * <p><b>Why not shared locks.</b> Readers would write to a common lock, and a writer would wait for the slowest of
 * them. Two calls that read and then change one object would fail either way.
 *
 * <p><b>Reads that lock.</b> The object is locked instead in these cases:
 *
 * <ul>
 *   <li>It is in a shared store, where a validation would need the same row lock, and one more round trip.
 *   <li>The call is about to change a part, or obtains a mutable part that cannot report changes. A rollback could not
 *       separate such a change from that of another call.
 *   <li>The thread's previous call of the method had a conflict, so that a repetition does not starve.
 * </ul>
 *
 * <p><b>Held parts.</b> A call may read a part that its caller has obtained earlier. The part's mark names an owner,
 * but a removed part keeps its mark. So such a read neither waits nor locks, and conflicts only if a search still finds
 * the part in an owner that has changed. A search also precedes the lock for a change of such a part.
 */
public final class ReadSet extends ReadLog {
    /** The method whose last call on this thread had a conflict. */
    private static final ThreadLocal<@Nullable Site> CONFLICTED = Unloading.threadLocal();

    /** If the search for a held part visits more objects, locking its last owner is cheaper than going on. */
    private static final int MAX_SEARCH_BEFORE_LOCK = 1_000;

    /** How often a search begins, if the writes of another call keep it from reading every object. */
    private static final int SEARCHES = 4;

    private final AtomicUnit unit;
    private final Site site;

    // These three are replaced at their first entry, because most calls have none.
    private Map<InstanceLock, Read> reads = Collections.emptyMap();
    private Map<Object, BooleanSupplier> missing = Collections.emptyMap();
    private Map<Object, Object> formerOwners = Collections.emptyMap();

    // The owners of the last parts that were used, which spare the lookup for their further parts.
    private @Nullable ChangeTracker readOwner;
    private @Nullable ChangeTracker lockedOwner;

    /** Null until the call changes a part that has moved. */
    private @Nullable PossibleOwners possibleOwners;

    /** The objects that the call uses without isolation; see {@link #exempt}. */
    private Set<Object> exempt = Collections.emptySet();

    private boolean givesWay;
    private boolean isRepetition;

    /** The object that has caused a conflict. The call fails even if it has caught that exception. */
    private @Nullable Object conflicting;

    /** A collection that the call has read, and that a shared object may have replaced; see {@link #refuseOutdated}. */
    private @Nullable Object outdated;

    /** The first read of an object. */
    private static final class Read {
        private final Object root;
        private final ObjectContext object;
        private final int version;

        /** The held parts that were read; null once the call has read the object itself. */
        private @Nullable Set<Object> heldParts;

        Read(Object root, ObjectContext object) {
            this.root = root;
            this.object = object;
            this.version = object.lock().version();
        }
    }

    /** Creates the empty set of a call of the given method. */
    public ReadSet(AtomicUnit unit, Site site) {
        this.unit = unit;
        this.site = site;
    }

    /** Leaves out the receiver and arguments of an alternate, which must answer while another call holds them. */
    public void exempt(@Nullable Object receiver, @Nullable Object[] arguments) {
        exempt = newIdentitySet();
        if (receiver != null) {
            exempt.add(receiver);
        }
        for (Object each : arguments) {
            if (each != null) {
                exempt.add(each);
            }
        }
    }

    // ---- reads

    @Override
    protected void read(Marked object) {
        if (InstanceLock.listenerOf(object) instanceof CommitTarget target) {
            if (!InstanceLock.of(object).isHeldByCurrentThread()) {
                readObject(target.calls().object());
            }
        } else if (readOwner == null || !readOwner.keeps(object)) {
            CommitView owner = unlockedOwner(object);
            if (owner != null && hasReadItself(owner.object())) {
                readOwner = ChangeTracker.of(object);
            } else if (owner != null && mayBePart(object, owner)) {
                readHeldPart(object, owner.object());
            } else if (lockedOwner == null || !lockedOwner.keeps(object)) {
                readAfterReload(object);
            }
        }
    }

    /**
     * Locks the shared object, if any, whose state has had a part. While that object is reloaded, the part's mark names
     * a closed change tracker or none, and only the end of the reload shows whether the part has kept its place.
     */
    private void readAfterReload(Marked part) {
        if (sharedOwnerOf(part) instanceof Marked owner) {
            read(owner);
        }
        if (part instanceof TrackedCollection && ChangeTracker.isOrphan(part)) {
            outdated = part;
        }
    }

    private void readObject(ObjectContext object) {
        Object root = hasReadItself(object) ? null : rootIfIsolated(object);
        if (root == null) {
            return;
        }
        beginReading();
        InstanceLock lock = object.lock();
        if (object.isMovable() || isRepetition) {
            unit.lock(root, site);
            return;
        }
        // Waiting for a running call spares a conflict with it, unless that call needs a monitor of this thread.
        if (lock.isLocked() && !Thread.holdsLock(root)) {
            awaitRelease(root, lock, site);
        }
        Read ofParts = add(new Read(root, object));
        if (ofParts != null) {
            checkUnchanged(ofParts);
        }
    }

    private void readHeldPart(Object part, ObjectContext owner) {
        Read read = reads.get(owner.lock());
        if (read == null) {
            Object root = rootIfIsolated(owner);
            // In a shared store, a later search would miss a part that the catching up has replaced.
            if (root == null || (owner.isMovable() && hasLeft(part, root))) {
                return;
            }
            beginReading();
            if (isRepetition && part instanceof Marked && !hasLeft(part, root)) {
                unit.lock(root, site);
                return;
            }
            read = new Read(root, owner);
            read.heldParts = newIdentitySet();
            add(read);
        }
        if (read.heldParts != null) {
            read.heldParts.add(part);
        }
    }

    private boolean hasReadItself(ObjectContext object) {
        Read read = reads.get(object.lock());
        return read != null && read.heldParts == null;
    }

    /** Returns the state that an object's mark names; null if there is none, or if this thread has locked it. */
    private @Nullable CommitView unlockedOwner(Marked object) {
        if (object.reknit$mark() == 0 || (lockedOwner != null && lockedOwner.keeps(object))) {
            return null;
        }
        ChangeTracker tracker = ChangeTracker.of(object);
        CommitView owner = tracker == null ? null : CommitView.of(tracker);
        if (owner != null && owner.object().lock().isHeldByCurrentThread()) {
            lockedOwner = tracker;
            return null;
        }
        return owner;
    }

    /** The result of a call has the mark of the called object too, but no number. */
    private static boolean mayBePart(Marked object, CommitView owner) {
        return !owner.isClosed()
                && (owner.table().changeTracker().number(object) != 0
                        || owner.pending().mayHaveNewParts());
    }

    /**
     * Returns the application's object, unless it is isolated by other means: each method of a replicated object takes
     * its lock, and Reknit's own objects lock as they need.
     */
    private @Nullable Object rootIfIsolated(ObjectContext object) {
        Object root = object.object();
        return root == null
                        || exempt.contains(root)
                        || object.hasReplicas()
                        || object.type().isOfRuntime()
                ? null
                : root;
    }

    private void beginReading() {
        if (!givesWay) {
            givesWay = true;
            isRepetition = site.equals(CONFLICTED.get());
        }
    }

    /** Adds a read, and returns the one that it replaces. */
    private @Nullable Read add(Read read) {
        if (reads.isEmpty()) {
            reads = new HashMap<>(4);
        }
        return reads.put(read.object.lock(), read);
    }

    /**
     * Notes that the running atomic call, if there is one, has looked for an object in vain.
     *
     * @param exists returns whether another call has created the object since
     */
    public static void notFound(Object identity, BooleanSupplier exists) {
        if (current() instanceof ReadSet set) {
            if (set.missing.isEmpty()) {
                set.missing = new HashMap<>(4);
            }
            set.missing.put(identity, exists);
        }
    }

    // ---- accesses that need the lock

    @Override
    protected void write(Marked object) {
        if (InstanceLock.listenerOf(object) instanceof CommitTarget target) {
            if (!InstanceLock.of(object).isHeldByCurrentThread()) {
                lock(target.calls().object());
            }
        } else {
            lockOwner(object, unlockedOwner(object));
            if (ChangeTracker.isShared(object)) {
                lockOwnersAfterMove(object);
            }
        }
    }

    /** The mark of a part that has moved may name a former owner. */
    private void lockOwnersAfterMove(Marked part) {
        if (possibleOwners == null) {
            possibleOwners = new PossibleOwners();
        }
        for (Object root : possibleOwners.unlocked(part)) {
            if (InstanceLock.listenerOf(root) instanceof CommitTarget target
                    && target.calls().object().saves()
                    && !target.calls().object().isMovable()) {
                lockForHeldPart(part, target.calls().object());
            }
        }
    }

    @Override
    protected void expose(Marked holder, @Nullable Object part) {
        CommitView owner = unlockedOwner(holder);
        if (owner != null && (part == null || !(CopyRules.isRecordOfValues(part) || FixedObjects.isFixed(part)))) {
            lockOwner(holder, owner);
        }
    }

    private void lockOwner(Marked part, @Nullable CommitView owner) {
        if (owner != null && hasReadItself(owner.object())) {
            lock(owner.object());
        } else if (owner != null && mayBePart(part, owner)) {
            lockForHeldPart(part, owner.object());
        }
    }

    @Override
    protected void use(Object part, Object owner) {
        if (InstanceLock.listenerOf(owner) instanceof CommitTarget target) {
            ObjectContext object = target.calls().object();
            if (object.isMovable() && LibraryTypes.isKnown(part.getClass())) {
                lockForLibraryPart(part, owner, object);
            } else if (object.saves()) {
                lockForHeldPart(part, object);
            }
        }
    }

    /** Catching up refills or replaces a library's collection, so it must precede the use and the copy of that part. */
    private void lockForLibraryPart(Object part, Object root, ObjectContext owner) {
        if (!owner.saves() || owner.lock().isLocked() || !hasLeft(part, root)) {
            lock(owner);
        }
        boolean isOfEarlierState = InstanceLock.listenerOf(root) instanceof CommitTarget current
                && !current.calls().forCommit().parts().isNewestOwner(part);
        if (isOfEarlierState && owner.saves() && hasLeft(part, root)) {
            outdated = part;
        }
    }

    /** In a shared store, a held part may be out of date. So it counts as read, and the commit rejects its change. */
    private void lockForHeldPart(Object part, ObjectContext owner) {
        Object root = rootIfIsolated(owner);
        if (root != null && owner.isMovable()) {
            readHeldPart(part, owner);
        } else if (root != null && !hasLeft(part, root)) {
            try {
                lock(owner);
            } catch (CheckpointDeadlockException deadlock) {
                // The short search may have ended in doubt. A full one costs less than rejecting the call needlessly.
                if (conflicting != null || !hasLeft(part, root, Integer.MAX_VALUE)) {
                    throw deadlock;
                }
            }
        }
    }

    private void lock(ObjectContext object) {
        Object root = rootIfIsolated(object);
        if (root != null) {
            beginReading();
            unit.lock(root, site);
        }
    }

    /** Returns whether a short search shows that a part has left its last owner. */
    private boolean hasLeft(Object part, Object owner) {
        return hasLeft(part, owner, MAX_SEARCH_BEFORE_LOCK);
    }

    private boolean hasLeft(Object part, Object owner, int maxVisits) {
        if (formerOwners.get(part) == owner) {
            return true;
        }
        Set<Object> wanted = newIdentitySet();
        wanted.add(part);
        if (mayContain(owner, wanted, maxVisits)) {
            return false;
        }
        if (formerOwners.isEmpty()) {
            formerOwners = new IdentityHashMap<>(2);
        }
        formerOwners.put(part, owner);
        return true;
    }

    private static Set<Object> newIdentitySet() {
        return Collections.newSetFromMap(new IdentityHashMap<>(2));
    }

    @Override
    protected boolean hasRead(InstanceLock lock) {
        return reads.containsKey(lock);
    }

    @Override
    protected void locked(InstanceLock lock) {
        Read read = reads.isEmpty() ? null : reads.remove(lock);
        if (read != null) {
            checkUnchanged(read);
        }
    }

    @Override
    public boolean givesWay() {
        return givesWay;
    }

    // ---- validation

    /**
     * Ends the call's reads, after its body has returned.
     *
     * @throws AtomicConflictException if another call has changed one of the objects
     * @throws CheckpointDeadlockException if waiting for a call that holds one of them would deadlock
     * @throws LockTimeoutException if such a call has not ended in time
     */
    public void validate() {
        try {
            validateAll(/* locksRows= */ true);
        } finally {
            unit.reads(null);
        }
    }

    /**
     * Ends the call's reads, after its body has thrown. Returns the exception that replaces the body's, if that may
     * stem from a state in the middle of another call; otherwise null.
     */
    public @Nullable RuntimeException validateAfter(Throwable failure) {
        try {
            if (givesWay && mayStemFromReads(failure)) {
                validateAll(/* locksRows= */ false); // The failure may have aborted the database's transaction.
            }
            return null;
        } catch (CheckpointDeadlockException conflict) {
            conflict.addSuppressed(failure);
            return conflict;
        } catch (RuntimeException | VirtualMachineError undecided) {
            return null; // The rollback must follow.
        } finally {
            unit.reads(null);
        }
    }

    private static boolean mayStemFromReads(Throwable failure) {
        boolean isOfWait = failure instanceof CheckpointDeadlockException
                || failure instanceof LockTimeoutException
                || failure instanceof InterruptedException;
        return (failure instanceof Exception && !isOfWait) || failure instanceof AssertionError;
    }

    private void validateAll(boolean locksRows) {
        if (conflicting != null) {
            throw conflict(conflicting);
        }
        if (!reads.isEmpty()) {
            VarHandle.acquireFence(); // The body's reads precede the tests of the locks.
            for (Read each : reads.values().toArray(new Read[0])) { // Locking an object removes its read.
                validate(each, locksRows);
            }
        }
        if (locksRows && outdated != null) {
            refuseOutdated(outdated);
        }
        if (locksRows && !missing.isEmpty()) {
            missing.forEach((identity, exists) -> {
                if (exists.getAsBoolean()) {
                    throw conflict(identity);
                }
            });
        }
        if (isRepetition) {
            CONFLICTED.remove();
        }
    }

    /** A replaced collection lacks the changes of other processes. A retry would read it again. */
    private void refuseOutdated(Object collection) {
        Class<?> type =
                collection instanceof TrackedCollection ? collection.getClass().getSuperclass() : collection.getClass();
        unit.forEachLock(each -> {
            if (each.crossProcessLock() != null) {
                throw new RefusedCallException(unit + " was rolled back: it has used a "
                        + type.getName()
                        + " that is no longer a part of its object, because another process has removed or replaced"
                        + " it. Get the collection inside the atomic method, or pass a copy");
            }
        });
    }

    private void validate(Read read, boolean locksRows) {
        InstanceLock lock = read.object.lock();
        if (read.object.isMovable() && locksRows) {
            unit.lock(read.root, site); // Loads the changes of other processes, and checks the version.
            return;
        }
        if (lock.isLocked() && isStillRead(read)) {
            if (read.object.isMovable()) { // The holder may be waiting in the database for this call.
                throw conflict(read.object);
            }
            awaitRelease(read.root, lock, site);
        }
        checkUnchanged(read);
        if (lock.listener() instanceof CommitTarget target) {
            target.calls().earlyReads().readByTransaction();
        }
    }

    private void checkUnchanged(Read read) {
        if (read.object.lock().version() != read.version && (read.object.isMovable() || isStillRead(read))) {
            throw conflict(read.object);
        }
    }

    /** Returns false if the call has read only objects that have left the state. */
    private static boolean isStillRead(Read read) {
        return read.heldParts == null || mayContain(read.root, read.heldParts, Integer.MAX_VALUE);
    }

    /** Searches without the lock, whose holder may be waiting for this thread. Returns true if in doubt. */
    private static boolean mayContain(Object root, Set<Object> parts, int maxVisits) {
        return UndoLog.readPaused(() -> {
            for (int i = 0; i < SEARCHES; i++) {
                try {
                    GraphWalk walk = new GraphWalk(ObjectTable.lookingOn(), root);
                    for (int visits = 0; !walk.isDone(); visits++) {
                        if (visits == maxVisits || parts.contains(walk.next())) {
                            return true;
                        }
                        boolean _ = walk.read();
                    }
                    if (!walk.isIncomplete()) {
                        return false;
                    }
                } catch (RuntimeException changing) {
                    // Like an incomplete walk, this proves nothing.
                }
            }
            return true;
        });
    }

    private AtomicConflictException conflict(Object object) {
        conflicting = object;
        CONFLICTED.set(site);
        return new AtomicConflictException(unit + " was rolled back: another call has changed " + object
                + " since this call has read it. Put @Retry on the atomic method; an atomic step is repeated without"
                + " that. To lock the object instead, pass it as an argument, or put @Checkpointed on its getter");
    }
}
