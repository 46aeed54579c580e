package dev.reknit.runtime.state;

import dev.reknit.FaultToleranceException;
import dev.reknit.LockTimeoutException;
import dev.reknit.RefusedCallException;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.Site;
import dev.reknit.runtime.internal.UndoPoint;
import dev.reknit.runtime.state.codecs.MutableState;
import dev.reknit.runtime.time.Clock;
import java.lang.ref.Reference;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The locks of a transaction: one for each object that its calls have entered. All are held until the outermost call
 * ends. So no other thread and no checkpoint sees a change that may still be rolled back.
 *
 * <p>All transactions lock the objects that are known at the start in the same order, which prevents deadlocks among
 * those objects. Other objects are locked on first use. A <i>shared</i> object is one that several processes use; its
 * {@link CrossProcessLock} locks it against the others.
 *
 * <p>The subclass commits, and this class manages the locks:
 *
 * <ol>
 *   <li>Each atomic call locks its receiver and arguments by {@link #enter}.
 *   <li>A nested checkpointed call locks its receiver itself. At its end it passes the lock to {@link #adopt} instead
 *       of releasing it. Either way, a lock is in {@code locks} once, and one hold of it remains for the transaction.
 *   <li>The outermost scope calls {@link #commit} or rolls back, and the undo log then calls {@link #release}.
 * </ol>
 *
 * <p>{@code locks} grows at its end, so a savepoint remembers {@link #lockCount} to identify the later locks. In this
 * class, {@code heldBefore} is the thread's hold count before a call took the lock; 0 means that the lock is new to the
 * transaction.
 *
 * <p>Not thread-safe.
 *
 * @hidden Internal; not part of the API.
 */
public abstract class HeldLocks {
    /** Ends the message of an error that can occur because calls join database transactions. */
    public static final String JOIN_ADVICE = ". To let calls that are not @Atomic commit by themselves, set"
            + " reknit.store.<name>.joinTransactions = off in reknit.properties";

    static final String SUSPENDED =
            "a suspended transaction of this thread has durable objects in it, so the call cannot"
                    + " commit by itself. Make the call before the transaction uses an object, or after it has ended. If the"
                    + " transaction has only queried objects, mark those methods @Checkpointed(readOnly = true);"
                    + " in a shared store, the transaction itself must be read-only too" + JOIN_ADVICE;

    /** If more locks than this are held, their change trackers are looked up in a set. */
    private static final int MAX_LINEAR_SEARCH = 8;

    private final List<InstanceLock> locks = new ArrayList<>(4);

    /**
     * The change trackers of the first {@code indexedLocks} locks. Filled only by {@link #holds}, if the locks are
     * many.
     */
    private final Set<@Nullable ChangeTracker> trackers = Collections.newSetFromMap(new IdentityHashMap<>(0));

    private int indexedLocks;

    /**
     * Keeps the locked objects reachable. A lock does not refer to its object, and a durable object that was garbage
     * collected would be loaded again.
     */
    private final List<Object> lockedObjects = new ArrayList<>();

    /** How long a call may wait for a lock; see {@link #setLockTimeoutIfAbsent}. */
    private long lockTimeoutNanos;

    private boolean hasLockTimeout;

    /** Whether a call that is not atomic has begun this transaction. Waiting threads read it for their messages. */
    private volatile boolean isJoined;

    /** Why new calls are rejected; null while they are admitted. Set by {@link #refuseCalls}. */
    private @Nullable String refusal;

    /** The alternate for which the use of connection pools is recorded; null to record it for the outermost method. */
    @Nullable
    Site poolUser;

    /** Set by {@link #skipCopiesOnRead}. */
    boolean skipsCopiesOnRead;

    /** The reads of the outermost atomic call, until they are validated; otherwise null. */
    private @Nullable ReadLog reads;

    /** Whether a rollback has undone changes, which other calls may have read without a lock. */
    boolean hasUndoneChanges;

    /** Creates an instance that holds no locks. */
    protected HeldLocks() {}

    /** Returns the locks of this thread's transaction, or null outside a transaction. */
    public static @Nullable HeldLocks current() {
        return UndoLog.transactionOfThread();
    }

    /**
     * Records this transaction's use of {@linkplain PoolOrder pools} for an alternate, not for the method it replaces.
     */
    public final void usePoolsAs(Site alternate) {
        poolUser = alternate;
    }

    /**
     * Keeps the outermost call from copying the untracked objects that it reads, because it has not locked its
     * receiver. A rollback would restore such a copy over the commits of other threads.
     */
    public final void skipCopiesOnRead() {
        skipsCopiesOnRead = true;
    }

    /** Returns the log of the running atomic call's reads; null if there is none. */
    public final @Nullable ReadLog reads() {
        return reads;
    }

    /** Sets the log that receives the reads from now on; null for none. */
    public final void reads(@Nullable ReadLog log) {
        if ((reads == null) != (log == null)) {
            if (!ScopeSlot.hasAtomicCalls) {
                ScopeSlot.hasAtomicCalls = true;
            }
            AtomicThreads.count(/* begins= */ log != null);
        }
        reads = log;
    }

    // ---- implemented by the transaction

    /**
     * Commits the changes in the log. Called with all locks held, when the outermost call has returned. An exception
     * rolls the transaction back.
     *
     * @param log contains the transaction's changes, from its first entry on
     */
    protected abstract void commit(UndoLog log);

    /** Called before the rollback, when the outermost call has failed or its result was rejected. Must not throw. */
    protected abstract void rollBack();

    /**
     * Lets the transaction count the nested calls that have changed an object which {@linkplain
     * CommitListener#joinsTransactions joins} database transactions.
     */
    protected void joinedCallChanged() {}

    /** Returns the method that events name for a call in this transaction. */
    protected Site shownAs(Site method) {
        return method;
    }

    /** Returns whether the running code has opted out of the database transaction that ends this one. */
    protected boolean isSuspended() {
        return false;
    }

    /** Returns why changes cannot commit, if the running code is in a second database transaction; otherwise null. */
    protected @Nullable String innerTransactionRefusal() {
        return null;
    }

    /** Called when a call has acquired a lock after waiting for it. */
    public void waited(long nanos) {}

    /** Called when a call has waited for a lock, and has not acquired it. */
    public void waitedInVain(long nanos, FaultToleranceException refused) {}

    // ---- acquiring locks

    /**
     * Locks the receiver, unless it is stateless, and the arguments that are durable or can be rolled back.
     *
     * @throws dev.reknit.CheckpointDeadlockException if waiting would deadlock
     * @throws dev.reknit.LockTimeoutException if an object was not released in time
     */
    final void enter(@Nullable Object self, @Nullable Object @Nullable [] arguments, Site site) {
        throwIfCallsRefused(site);
        List<Object> objects = objectsToLock(self, arguments);
        for (int i = 0; i < objects.size(); i++) {
            if (isSuspendedFor(InstanceLock.listenerOf(objects.get(i)))) {
                throw new RefusedCallException(site + " is refused: " + SUSPENDED);
            }
        }
        if (objects.size() > 1) {
            objects.sort((one, other) -> InstanceLock.compare(InstanceLock.of(one), InstanceLock.of(other)));
        }
        int nextGroup = 0; // Consecutive shared objects are reserved as a group, before the first is locked.
        for (int i = 0; i < objects.size(); i++) {
            if (i == nextGroup) {
                nextGroup += reserve(objects, i);
            }
            lock(objects.get(i), site);
        }
    }

    /** Excludes other processes from consecutive shared objects at once. Returns the size of that group, at least 1. */
    private int reserve(List<Object> objects, int from) {
        if (InstanceLock.of(objects.get(from)).crossProcessLock() == null) {
            return 1;
        }
        List<CrossProcessLock> shared = new ArrayList<>(objects.size() - from);
        for (int i = from; i < objects.size(); i++) {
            InstanceLock lock = InstanceLock.of(objects.get(i));
            CrossProcessLock crossProcessLock = lock.crossProcessLock();
            if (crossProcessLock == null || lock.isHeldByCurrentThread() || shared.contains(crossProcessLock)) {
                break;
            }
            shared.add(crossProcessLock);
        }
        return shared.size() < 2 ? 1 : shared.get(0).reserve(shared, lockTimeoutNanos);
    }

    /**
     * Locks an object, unless this transaction already holds it.
     *
     * @throws dev.reknit.AtomicConflictException if the object has changed since the running call has read it
     * @throws dev.reknit.CheckpointDeadlockException if waiting would deadlock
     * @throws dev.reknit.LockTimeoutException if the object was not released in time
     */
    public final void lock(Object object, Site site) {
        InstanceLock lock = InstanceLock.of(object);
        int heldBefore = lock.getHoldCount();
        keepReachable(object, lock);
        lock.enter(object, site);
        if (heldBefore == 0) {
            lock.holder(this);
        }
        adopt(lock, heldBefore);
        if (reads != null) {
            reads.locked(lock);
        }
    }

    /** Called before a nested call locks its receiver. If the receiver was read, it is locked and validated here. */
    final void beforeNestedCall(Object receiver, InstanceLock lock, Site site) {
        throwIfCallsRefused(site);
        if (reads != null && reads.hasRead(lock)) {
            lock(receiver, site);
        }
        keepReachable(receiver, lock);
    }

    /** Keeps an object reachable until the transaction ends. Called before the object is locked. */
    private void keepReachable(Object object, InstanceLock lock) {
        if (!lock.isHeldByCurrentThread()) {
            lockedObjects.add(object);
        }
    }

    /** Takes over a lock that a call has acquired. If the transaction has it already, the call's hold is released. */
    final void adopt(InstanceLock lock, int heldBefore) {
        if (heldBefore == 0 && lock.isHeldByCurrentThread()) {
            try {
                locks.add(lock);
            } catch (OutOfMemoryError exhausted) {
                lock.leave(/* heldBefore= */ 0);
                throw exhausted;
            }
        }
        lock.leave(Math.max(heldBefore, 1)); // One hold remains, for the transaction.
    }

    /**
     * Like {@link #borrow}, but the transaction then holds the lock until it ends. A commit uses this for an object of
     * this process that may contain a changed part. Returns false if a call holds the lock.
     */
    public final boolean lockIfIdle(Object object, Predicate<Thread> isBackground, Object name) {
        InstanceLock lock = InstanceLock.of(object);
        int heldBefore = lock.getHoldCount();
        keepReachable(object, lock);
        if (!borrow(lock, isBackground, name)) {
            return false;
        }
        lock.countCall();
        lock.holder(this);
        adopt(lock, heldBefore);
        return true;
    }

    /**
     * Acquires a lock temporarily, unless a call holds it, so that the caller can search the object for a part that has
     * moved. The caller must release the lock. This method never waits for a call, so it need not follow the lock
     * order.
     *
     * @param isBackground identifies the background threads, which are the only ones that this method waits for
     * @param name names the object of the lock
     * @return false if another thread or another transaction holds the lock
     * @throws LockTimeoutException if background work holds the lock for longer than the transaction's lock timeout
     */
    public final boolean borrow(InstanceLock lock, Predicate<Thread> isBackground, Object name) {
        Clock clock = Environment.current().clock();
        long began = clock.nanoTime();
        boolean interrupted = false;
        try {
            while (!lock.tryLock()) {
                Thread owner = lock.owner();
                boolean isHeldByCall = owner != null && (!isBackground.test(owner) || lock.isHeldByTransaction());
                if (isHeldByCall) {
                    return false;
                }
                if (owner != null && clock.nanoTime() - began >= lockTimeoutNanos) {
                    throw new LockTimeoutException(this + " was rolled back: it must search " + name
                            + " for a moved part, and thread " + owner.getName() + " has held that object for too"
                            + " long. Put @Retry on the atomic method, or raise its @Atomic(lockTimeout)");
                }
                try {
                    // Wait only briefly and check the owner again, since a call may take the lock next.
                    if (lock.tryLock(1, TimeUnit.MILLISECONDS)) {
                        break;
                    }
                } catch (InterruptedException e) {
                    interrupted = true;
                }
            }
            return true;
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    // ---- choosing the objects to lock

    private static List<Object> objectsToLock(@Nullable Object self, @Nullable Object @Nullable [] arguments) {
        List<Object> objects = new ArrayList<>(4);
        if (self != null && (InstanceLock.isDurable(self) || needsLock(self))) {
            objects.add(self);
        }
        if (arguments != null) {
            for (Object each : arguments) {
                if (each instanceof Tracked && (InstanceLock.isDurable(each) || isPlainState(each))) {
                    objects.add(each);
                }
            }
        }
        return objects;
    }

    /** Returns false for a service that only refers to values, services and durable objects. Its calls need not take turns. */
    private static boolean needsLock(Object receiver) {
        if (!MutableState.mayBeIn(receiver.getClass())) {
            return false;
        }
        InstanceLock lock = InstanceLock.of(receiver);
        Boolean hasState = lock.hasMutableState;
        if (hasState == null) {
            hasState = MutableState.isRestoredIn(receiver);
            // A constructor that makes an atomic call may assign further fields.
            lock.hasMutableState = hasState || !MutableState.hasNullField(receiver) ? hasState : null;
        }
        return hasState;
    }

    /**
     * Returns whether an object is mutable state that needs its own lock. The parts of a durable object do not, because
     * their owner's lock guards them.
     */
    private static boolean isPlainState(Object object) {
        return MutableState.mayBeIn(object.getClass())
                && !CopyRules.isStable(object)
                && ChangeTracker.of(object) == null;
    }

    // ---- releasing locks

    /**
     * Releases all locks. Called when the outermost call has ended. Each listener is notified first; {@code SAFE}
     * makes the caller wait until the changes that the transaction may have read are durable.
     */
    final void release() {
        for (int i = locks.size() - 1; i >= 0; i--) {
            if (hasUndoneChanges) {
                locks.get(i).changed();
            }
            locks.get(i).notifyLeaving(ReadDurability.DURABLE, /* site= */ null);
            locks.get(i).leave(/* heldBefore= */ 0);
        }
        locks.clear();
        Reference.reachabilityFence(lockedObjects);
        lockedObjects.clear();
    }

    /**
     * Releases the shared objects that were locked after a savepoint, because the rollback to it has released their
     * rows. A later call locks them again, and so sees the changes of other processes.
     *
     * @param locksBefore the {@link #lockCount} at the savepoint
     */
    final void releaseSharedFrom(int locksBefore) {
        for (int i = locks.size() - 1; i >= locksBefore; i--) {
            CrossProcessLock crossProcessLock = locks.get(i).crossProcessLock();
            if (crossProcessLock != null && crossProcessLock.followsSavepoints()) {
                InstanceLock lock = locks.remove(i);
                lock.notifyLeaving(ReadDurability.DURABLE, /* site= */ null);
                lock.leave(/* heldBefore= */ 0);
                crossProcessLock.leaveRolledBack();
                trackers.clear(); // The later locks have moved, so holds() indexes them again.
                indexedLocks = 0;
            }
        }
    }

    /** Returns whether {@link #releaseSharedFrom} would release an object. */
    final boolean hasSharedFrom(int locksBefore) {
        for (int i = locksBefore; i < locks.size(); i++) {
            CrossProcessLock crossProcessLock = locks.get(i).crossProcessLock();
            if (crossProcessLock != null && crossProcessLock.followsSavepoints()) {
                return true;
            }
        }
        return false;
    }

    // ---- the held locks

    /** Enumerates the held locks. */
    public final void forEachLock(Consumer<InstanceLock> to) {
        locks.forEach(to);
    }

    /** Returns the objects that this transaction has locked. */
    final List<Object> lockedObjects() {
        return lockedObjects;
    }

    public final void recordWrites(UndoLog log) {
        for (int i = 0; i < locks.size(); i++) {
            locks.get(i).recordWrites(log);
        }
    }

    final int lockCount() {
        return locks.size();
    }

    /** Returns whether this transaction holds the lock of a change tracker's object. */
    final boolean holds(ChangeTracker tracker) {
        if (locks.size() > MAX_LINEAR_SEARCH) {
            while (indexedLocks < locks.size()) {
                trackers.add(locks.get(indexedLocks++).changeTracker());
            }
            return trackers.contains(tracker);
        }
        for (InstanceLock each : locks) {
            if (each.changeTracker() == tracker) {
                return true;
            }
        }
        return false;
    }

    // ---- the lock timeout

    /** Sets how long a call may wait for a lock, unless an enclosing call has already set that timeout. */
    final void setLockTimeoutIfAbsent(long nanos) {
        if (!hasLockTimeout) {
            lockTimeoutNanos = nanos;
            hasLockTimeout = true;
        }
    }

    /**
     * Lets the next nested call set the lock timeout. Used when the outermost scope is only a wrapper, as for a
     * workflow step or a joined database transaction.
     */
    public final void delegateLimit() {
        hasLockTimeout = false;
    }

    /** Notes that this transaction exists because a call that is not atomic has joined a database transaction. */
    public final void joined() {
        isJoined = true;
        delegateLimit(); // That call has no lock timeout, so the first atomic call sets it.
    }

    /** Returns {@link #JOIN_ADVICE} if a transaction is {@link #joined}, and otherwise an empty string. */
    public static String joinAdvice(@Nullable HeldLocks transaction) {
        return transaction != null && transaction.isJoined ? JOIN_ADVICE : "";
    }

    public final long lockTimeoutNanos() {
        return lockTimeoutNanos;
    }

    // ---- rejecting calls and changes

    /**
     * Rejects new calls within this transaction. Used while their changes would belong to another transaction.
     *
     * @param why the reason and the remedy; null to admit calls again
     */
    public final void refuseCalls(@Nullable String why) {
        refusal = why;
    }

    /** Throws if calls are currently rejected. */
    private void throwIfCallsRefused(Site site) {
        if (refusal != null) {
            throw new RefusedCallException(site + " is refused: " + refusal);
        }
    }

    /** Returns why the running code must not change a listener's object; null if it may. */
    final @Nullable String refusalOfChanges(@Nullable CommitListener listener) {
        if (listener == null || !listener.joinsTransactions()) {
            return null;
        }
        return isSuspended() ? SUSPENDED : innerTransactionRefusal();
    }

    /** Returns whether a listener's object joins transactions, and this transaction is suspended. */
    private boolean isSuspendedFor(@Nullable CommitListener listener) {
        return listener != null && listener.joinsTransactions() && isSuspended();
    }

    // ---- savepoints

    /** Sets a savepoint. Returns null if this thread is not logging the changes of this transaction. */
    @SuppressWarnings("exports") // Only Reknit's modules call this.
    public final @Nullable UndoPoint setUndoPoint() {
        UndoLog log = activeLog();
        return log == null ? null : ScopeSavepoint.set(log, this);
    }

    /**
     * Returns a value that differs from an earlier one if this transaction has made a call or a change in between. The
     * savepoints of a JDBC connection compare these values. If the running method writes to an object again, that
     * counts only if a savepoint was set since its last write.
     *
     * @return null if this thread is not logging the changes of this transaction
     */
    public final @Nullable Object progress() {
        UndoLog log = activeLog();
        return log == null ? null : ScopeSavepoint.progress(log);
    }

    /** Returns whether this is the thread's transaction, and only savepoints are open within its outermost scope. */
    public final boolean isBetweenCalls() {
        return current() == this
                && UndoLog.ofThread().depth() > 0
                && ScopeSavepoint.areAllSavepointsFrom(UndoLog.ofThread(), /* depth= */ 1);
    }

    private @Nullable UndoLog activeLog() {
        UndoLog log = UndoLog.current();
        return log != null && log.transaction() == this ? log : null;
    }
}
