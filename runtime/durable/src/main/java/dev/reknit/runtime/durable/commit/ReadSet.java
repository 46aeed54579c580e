package dev.reknit.runtime.durable.commit;

import dev.reknit.AtomicConflictException;
import dev.reknit.CheckpointDeadlockException;
import dev.reknit.LockTimeoutException;
import dev.reknit.RefusedCallException;
import dev.reknit.runtime.atomic.AtomicUnit;
import dev.reknit.runtime.durable.changes.CommitView;
import dev.reknit.runtime.durable.changes.DroppedParts;
import dev.reknit.runtime.durable.context.ObjectContext;
import dev.reknit.runtime.durable.context.ObjectState;
import dev.reknit.runtime.encoding.types.FixedObjects;
import dev.reknit.runtime.encoding.types.LibraryTypes;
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
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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
 * <p><b>Held parts.</b> A call may use a part that its caller has obtained earlier, and that another call is moving.
 * Only an owner's lock or version tells where such a part is. So the call reads or locks each of its
 * {@link PossibleOwners}, even if the part has left them all.
 */
public final class ReadSet extends ReadLog {
    /** The method whose last call on this thread had a conflict. */
    private static final ThreadLocal<@Nullable Site> CONFLICTED = Unloading.threadLocal();

    /** The number of waits for a busy object, after which a read locks it. */
    private static final int MAX_WAITS = 8;

    private final AtomicUnit unit;
    private final Site site;

    // These are replaced at their first entry, because most calls have none.
    private Map<InstanceLock, Read> reads = Collections.emptyMap();
    private Map<Object, BooleanSupplier> missing = Collections.emptyMap();

    /** The used parts that another process may have removed; see {@link DroppedParts}. */
    private Set<Object> dropped = Collections.emptySet();

    // The owners of the last parts that were used, which spare the lookup for their further parts.
    private @Nullable ChangeTracker readOwner;
    private @Nullable ChangeTracker lockedOwner;

    /** Null until the call uses a held part. */
    private @Nullable PossibleOwners possibleOwners;

    /** The objects that the call uses without isolation; see {@link #exempt}. */
    private Set<Object> exempt = Collections.emptySet();

    private boolean givesWay;
    private boolean isRepetition;

    /** The object that has caused a conflict. The call fails even if it has caught that exception. */
    private @Nullable Object conflicting;

    /** A part that the call has used, and that a shared object may have replaced; see {@link #refuseOutdated}. */
    private @Nullable Object outdated;

    /** The first read of an object. */
    private record Read(Object root, ObjectContext object, int version) {}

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
        } else if (readOwner == null || ChangeTracker.isShared(object) || !readOwner.keeps(object)) {
            isolateMarked(object, /* locks= */ false);
        }
    }

    private void isolateMarked(Marked part, boolean locks) {
        // The mark of a shared part may name a former owner. That object can release the part at any moment, without a
        // new version. So the flag is read before the owner.
        boolean isShared = ChangeTracker.isShared(part);
        CommitView owner = unlockedOwner(part);
        if (isShared || ChangeTracker.isShared(part)) {
            isolate(part, locks);
        } else if (owner != null && hasRead(owner.object().lock())) {
            if (locks) {
                lock(owner.object());
            } else {
                readOwner = owner.table().changeTracker();
            }
        } else if (owner != null && mayBePart(part, owner)) {
            isolate(part, locks);
        } else if ((lockedOwner == null || !lockedOwner.keeps(part)) && sharedOwnerOf(part) instanceof Marked root) {
            // While a shared object is reloaded, the marks of its parts name a closed change tracker, or none.
            read(root);
        }
        if (ChangeTracker.isOrphan(part)) {
            outdated = part;
        }
        noteIfDropped(part);
    }

    /**
     * Locks or reads each object that may contain a part. Only the end of a running call shows where it has left the
     * part, so the owners are listed again after each wait.
     */
    private void isolate(Object part, boolean locks) {
        for (ObjectContext next = nextOwner(part, locks); next != null; next = nextOwner(part, locks)) {
            if (next.lock().isLocked() && PossibleOwners.isInLocked(part)) {
                return; // A wait for a former owner could deadlock needlessly.
            } else if (locks) {
                lock(next);
            } else {
                readObject(next);
            }
        }
    }

    private @Nullable ObjectContext nextOwner(Object part, boolean locks) {
        for (Object root : possibleOwners().unlocked(part)) {
            if (InstanceLock.listenerOf(root) instanceof CommitTarget target) {
                ObjectContext owner = target.calls().object();
                boolean isInUse = owner.isMovable() || owner.state() != ObjectState.CLOSED;
                if (isInUse && rootIfIsolated(owner) != null && (locks || !hasRead(owner.lock()))) {
                    return owner;
                }
            }
        }
        return null;
    }

    private PossibleOwners possibleOwners() {
        if (possibleOwners == null) {
            possibleOwners = new PossibleOwners();
        }
        return possibleOwners;
    }

    private void noteIfDropped(Object part) {
        if (DroppedParts.includes(part)) {
            dropped = dropped.isEmpty() ? newIdentitySet() : dropped;
            dropped.add(part);
        }
    }

    private void readObject(ObjectContext object) {
        Object root = hasRead(object.lock()) ? null : rootIfIsolated(object);
        if (root == null) {
            return;
        }
        beginReading();
        InstanceLock lock = object.lock();
        if (object.isMovable() || isRepetition) {
            unit.lock(root, site);
            return;
        }
        // A version counts only if the lock is free afterwards. A call that still holds the lock may have raised the
        // version already, and be about to pass a part on. A call that needs a monitor of this thread is not awaited.
        int version = lock.version();
        for (int waits = 0; lock.isLocked() && !Thread.holdsLock(root); waits++) {
            if (waits == MAX_WAITS) {
                unit.lock(root, site);
                return;
            }
            awaitRelease(root, lock, site);
            version = lock.version();
        }
        if (reads.isEmpty()) {
            reads = new HashMap<>(4);
        }
        reads.put(lock, new Read(root, object, version));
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

    /**
     * The result of a call has the mark of the called object too, but no number. Any owner's number counts, since the
     * part may have moved since its mark was read.
     */
    private static boolean mayBePart(Marked object, CommitView owner) {
        return !owner.isClosed() && (owner.pending().mayHaveNewParts() || ChangeTracker.hasNumber(object));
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

    /**
     * Notes that the running atomic call, if there is one, has listed the keys of a class.
     *
     * @param isShared whether other processes can create objects, which no validation here could exclude
     * @param isChanged returns whether another call has created or removed an object since, or is about to
     */
    public static void listed(String type, boolean isShared, BooleanSupplier isChanged) {
        if (isShared && current() instanceof ReadSet set) {
            set.unit.sharedListing = type;
        }
        // Each listing needs an entry of its own.
        notFound(new StringBuilder("the keys of ").append(type), isChanged);
    }

    // ---- accesses that need the lock

    @Override
    protected void write(Marked object) {
        if (InstanceLock.listenerOf(object) instanceof CommitTarget target) {
            if (!InstanceLock.of(object).isHeldByCurrentThread()) {
                lock(target.calls().object());
            }
        } else {
            isolateMarked(object, /* locks= */ true);
        }
    }

    @Override
    protected void expose(Marked holder, @Nullable Object part) {
        if ((ChangeTracker.isShared(holder) || unlockedOwner(holder) != null)
                && (part == null || !(CopyRules.isRecordOfValues(part) || FixedObjects.isFixed(part)))) {
            isolateMarked(holder, /* locks= */ true);
        }
    }

    @Override
    protected void use(Object part) {
        List<Object> roots = possibleOwners().unlocked(part);
        if (!roots.isEmpty()) {
            isolate(part, /* locks= */ true);
        }
        for (Object each : roots) {
            // Catching up refills or replaces a library's collection.
            if (InstanceLock.listenerOf(each) instanceof CommitTarget owner
                    && owner.calls().object().isMovable()
                    && LibraryTypes.isKnown(part.getClass())
                    && !owner.calls().forCommit().parts().isNewestOwner(part)
                    && !PossibleOwners.isInLocked(part)) {
                outdated = part;
            }
        }
        noteIfDropped(part);
    }

    private void lock(ObjectContext object) {
        Object root = rootIfIsolated(object);
        if (root != null) {
            beginReading();
            unit.lock(root, site);
        }
    }

    private static Set<Object> newIdentitySet() {
        return Collections.newSetFromMap(new IdentityHashMap<>(2));
    }

    @Override
    protected boolean hasLeft(Marked part) {
        return !possibleOwners().unlocked(part).isEmpty() && !PossibleOwners.isInLocked(part);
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
            validateAll(/* hasReturned= */ true);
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
                validateAll(/* hasReturned= */ false); // The failure may have aborted the database's transaction.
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

    private void validateAll(boolean hasReturned) {
        if (conflicting != null) {
            throw conflict(conflicting);
        }
        if (!reads.isEmpty()) {
            VarHandle.acquireFence(); // The body's reads precede the tests of the locks.
            for (Read each : reads.values().toArray(new Read[0])) { // Locking an object removes its read.
                validate(each);
            }
        }
        if (hasReturned && outdated == null && !dropped.isEmpty()) {
            outdated = DroppedParts.firstRemoved(dropped, lockedStates(), Objects.requireNonNull(UndoLog.current()));
        }
        if (hasReturned && outdated != null) {
            refuseOutdated(outdated);
        }
        if (hasReturned && !missing.isEmpty()) {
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

    private List<CommitView> lockedStates() {
        List<CommitView> states = new ArrayList<>();
        unit.forEachLock(each -> {
            if (each.listener() instanceof CommitTarget target) {
                states.add(target.calls().forCommit());
            }
        });
        return states;
    }

    /** Such a part lacks the changes of other processes, which may have moved it. A retry would use it again. */
    private void refuseOutdated(Object part) {
        Class<?> type = part instanceof TrackedCollection ? part.getClass().getSuperclass() : part.getClass();
        unit.forEachLock(each -> {
            if (each.crossProcessLock() != null) {
                throw new RefusedCallException(unit + " was rolled back: it has used a " + type.getName()
                        + " that is no longer a part of its object, because another process has removed or replaced"
                        + " it. Get the part inside the atomic method, or pass a copy");
            }
        });
    }

    private void validate(Read read) {
        InstanceLock lock = read.object.lock();
        awaitRelease(read.root, lock, site);
        checkUnchanged(read);
        if (lock.listener() instanceof CommitTarget target) {
            target.calls().earlyReads().readByTransaction();
        }
    }

    private void checkUnchanged(Read read) {
        if (read.object.lock().version() != read.version) {
            throw conflict(read.object);
        }
    }

    private AtomicConflictException conflict(Object object) {
        conflicting = object;
        CONFLICTED.set(site);
        return new AtomicConflictException(unit + " was rolled back: another call has changed " + object
                + " since this call has read it. Put @Retry on the atomic method; an atomic step is repeated without"
                + " that. To lock the object instead, pass it as an argument, or put @Checkpointed on its getter");
    }
}
