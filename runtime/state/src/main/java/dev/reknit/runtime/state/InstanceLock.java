package dev.reknit.runtime.state;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.reknit.CheckpointDeadlockException;
import dev.reknit.LockTimeoutException;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.Site;
import dev.reknit.runtime.state.threads.WriteHistory;
import dev.reknit.runtime.time.Clock;
import java.lang.ref.Reference;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicIntegerFieldUpdater;
import java.util.concurrent.atomic.AtomicReferenceFieldUpdater;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The lock that checkpointed calls on one object hold. It is a {@link ReentrantLock}, so a waiting virtual thread is
 * not pinned, and an interrupt does not end the wait. A thread whose wait would deadlock gets an exception instead
 * ({@link LockWait}).
 *
 * <p>A synchronized method takes its object's monitor before this lock. So a caller that already holds the monitor
 * never blocks a call that is half done.
 *
 * <p>The lock's <i>owner</i> is a thread. Its <i>holder</i> is that thread's transaction, if the transaction keeps the
 * lock until it ends.
 *
 * <p>The lock also carries what calls need to know about the object: the {@link CommitListener} of a durable object,
 * the reason why it rejects changes, and its {@link CrossProcessLock}, which extends the lock to other processes.
 *
 * <p>A call uses the lock in this order:
 *
 * <ol>
 *   <li>If it is about to take the object's monitor, it first calls {@link #awaitRelease}.
 *   <li>It notes its thread's hold count, and acquires the lock by {@link #enter} or {@link #enterToRead}. In one case
 *       it runs without the lock: it holds the monitor, and the owner is blocked on that and has changed nothing yet.
 *       The monitor then keeps the two calls apart.
 *   <li>At its end, its scope notifies the listener through {@link #returned}, {@link #notifyCommitted} and
 *       {@link #notifyLeaving}, as far as they apply.
 *   <li>{@link #leave} returns to the noted hold count, whether or not the call has acquired the lock.
 * </ol>
 *
 * <p>Work that is not a call uses {@link #await()} and {@code unlock}. A thread that serves several objects must not
 * wait for a call, so it uses {@link #tryLockAhead} and {@link #atEndOfCall} instead ({@link Handover}).
 *
 * @hidden Linkage for woven code; not part of the API.
 */
public final class InstanceLock extends ReentrantLock {
    private static final long serialVersionUID = 1;

    /**
     * The locks of objects that have no field for one, by identity. A lock lives as long as its object, so all calls
     * find the same lock.
     */
    private static final class UntrackedLocks {
        // In a class of its own, so that Caffeine is loaded only if it is needed.
        static final Cache<Object, InstanceLock> CACHE =
                Caffeine.newBuilder().weakKeys().executor(Runnable::run).build();
    }

    /** The kind of undo log entry that {@link #notifyOfOutcomeLater} writes. */
    private static final Undo COMMITTED = new CommittedUndo();

    private static final AtomicReferenceFieldUpdater<InstanceLock, @Nullable HeldLocks> HOLDER =
            AtomicReferenceFieldUpdater.newUpdater(InstanceLock.class, HeldLocks.class, "holder");

    private static final AtomicIntegerFieldUpdater<InstanceLock> VERSION =
            AtomicIntegerFieldUpdater.newUpdater(InstanceLock.class, "version");

    /** How often a waiting thread checks for a deadlock, and whether another transaction holds the lock. */
    private static final long CHECK_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** How long {@link #tryLockAhead} waits for the running call. */
    private static final long AHEAD_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    /** The first pause of a call that gives way. The pauses double, up to {@link #AHEAD_NANOS}. */
    private static final long RESERVED_PAUSE_NANOS = TimeUnit.MICROSECONDS.toNanos(100);

    /** The time limit that {@link CrossProcessLock#enter} receives for a call outside a transaction. */
    private static final long NOT_ATOMIC = -1;

    /**
     * The listener for changes; null if the object is not durable. Set before the object is published, or with the lock
     * held.
     */
    private transient @Nullable CommitListener commitListener;

    /**
     * Counts the calls that have acquired this lock. A call on another object that uses a part of this one without the
     * lock ({@code UnlockedUse}) compares the count, to notice overlapping calls. Written with the lock held.
     */
    private volatile int calls;

    private volatile int version;

    /** Whether an object that is not durable has mutable state; null until an atomic call has found out. */
    transient @Nullable Boolean hasMutableState;

    /** The reason why changes are rejected; null if the object may be changed. */
    private transient volatile @Nullable String refusal;

    /**
     * The transaction that holds this lock until it ends; null if none does. Written with the lock held, and read by
     * waiting threads.
     */
    private transient volatile @Nullable HeldLocks holder;

    /**
     * Coordinates calls across processes; null unless several processes share the object. Set before the object is
     * published.
     */
    private transient @Nullable CrossProcessLock crossProcessLock;

    /** Null until a call has released this lock, or another lock of the object, before its caller has ended. */
    private transient volatile @Nullable WriteHistory history;

    /** Null until background work has met a running call. */
    private transient volatile @Nullable Handover handover;

    /** The method of the last outermost call on a durable object, for messages. Written with the lock held. */
    private transient @Nullable Site lastCall;

    private InstanceLock() {}

    // ---- finding the lock of an object

    /** Returns the lock of an object. Every call with the same object returns the same lock. */
    public static InstanceLock of(Object object) {
        if (object instanceof Tracked tracked) {
            InstanceLock lock = tracked.reknit$lock();
            return lock != null ? lock : create(tracked);
        }
        return UntrackedLocks.CACHE.get(object, _ -> new InstanceLock());
    }

    private static InstanceLock create(Tracked object) {
        synchronized (InstanceLock.class) {
            InstanceLock lock = object.reknit$lock();
            if (lock == null) {
                lock = new InstanceLock();
                object.reknit$lock(lock);
            }
            return lock;
        }
    }

    /** Returns the listener of an object's lock; null if the object is not durable. Creates no lock. */
    public static @Nullable CommitListener listenerOf(@Nullable Object object) {
        InstanceLock lock = object instanceof Tracked tracked ? tracked.reknit$lock() : null;
        return lock == null ? null : lock.commitListener;
    }

    public static boolean isDurable(@Nullable Object object) {
        return listenerOf(object) != null;
    }

    // ---- acquiring and releasing the lock for a call

    /**
     * Acquires the lock, which is reentrant, unless the call may run without it as the class comment describes.
     *
     * @throws CheckpointDeadlockException if waiting would deadlock; the lock is not acquired then
     */
    void enter(Object object, Site site) {
        CommitListener listener = commitListener;
        if (listener != null && !isHeldByCurrentThread()) {
            listener.entering(site);
        }
        if (crossProcessLock != null && !isHeldByCurrentThread()) {
            enterShared(crossProcessLock, object, site);
        } else {
            acquireLocally(object, site);
        }
    }

    /**
     * As {@link #enter}, for a read-only call outside of a transaction. The call does not exclude other processes from
     * a shared object. Unlike {@code enter}, this may throw with the lock held, so the caller then calls
     * {@link #leave}.
     */
    void enterToRead(Object object, Site site) {
        if (crossProcessLock != null && !isHeldByCurrentThread()) {
            crossProcessLock.enterToRead(() -> acquireLocally(object, site));
        } else {
            enter(object, site);
        }
    }

    /**
     * Locks an object that several processes share, through its cross-process lock. Only a transaction passes a
     * timeout.
     */
    private void enterShared(CrossProcessLock shared, Object object, Site site) {
        HeldLocks transaction = HeldLocks.current();
        try {
            shared.enter(
                    transaction == null ? NOT_ATOMIC : transaction.lockTimeoutNanos(),
                    () -> acquireLocally(object, site));
        } catch (Throwable failure) {
            leave(/* heldBefore= */ 0); // The cross-process lock may fail after it has taken the lock.
            throw failure;
        }
    }

    /** Acquires the lock within this process, unless {@link LockWait} lets the call run without it. */
    private void acquireLocally(Object object, Site site) {
        if (!tryLock()) {
            new LockWait(this, object, site).enter();
        }
        if (commitListener != null && getHoldCount() == 1) {
            lastCall = site;
        }
        countCall();
    }

    /** Counts an outermost acquisition. No count is needed until {@link PartOwners} lets calls find unlocked parts. */
    void countCall() {
        if (PartOwners.isUsed() && getHoldCount() == 1) {
            calls = calls() + 1;
        }
    }

    public int calls() {
        return calls;
    }

    /**
     * Returns a number that differs from an earlier one if a call that has released the lock since may have written.
     */
    public int version() {
        return version;
    }

    /** Notes that the object was changed, or that changes were undone. Called before the lock is released. */
    public void changed() {
        VERSION.lazySet(this, version + 1);
    }

    /** Notes that a part of the object has got another owner, which a reader of that part lacks. Needs no lock. */
    public void gavePart() {
        VERSION.incrementAndGet(this);
    }

    /**
     * Waits until no other thread holds the lock, without acquiring it. A thread that is about to take the object's
     * monitor waits here, where a deadlock can still be reported to it.
     *
     * @throws CheckpointDeadlockException if waiting would deadlock
     */
    void awaitRelease(Object object, Site site) {
        if (!isHeldByCurrentThread()) {
            new LockWait(this, object, site).awaitRelease();
        }
    }

    /**
     * Releases this call's hold, and any holds that nested calls could not release after a stack overflow.
     *
     * @param heldBefore this thread's hold count before the call acquired the lock
     */
    void leave(int heldBefore) {
        if (heldBefore == 0 && holder != null && isHeldByCurrentThread()) {
            holder(null);
        }
        // A cross-process lock may keep one hold beyond the call, until it has committed the changes.
        boolean isRetained = heldBefore == 0 && crossProcessLock != null && crossProcessLock.isRetained();
        int remainingHolds = isRetained ? 1 : heldBefore;
        while (getHoldCount() > remainingHolds) {
            unlock();
        }
    }

    public WriteHistory history() {
        WriteHistory known = history;
        return known != null ? known : createHistory();
    }

    private synchronized WriteHistory createHistory() {
        WriteHistory known = Objects.requireNonNullElse(history, new WriteHistory());
        history = known;
        return known;
    }

    /** Records the writes of an outermost call for the rollbacks of other threads. The caller holds the lock. */
    public void recordWrites(UndoLog log) {
        WriteHistory known = history;
        if (known != null) {
            known.record(log, /* from= */ 0);
        }
    }

    // ---- notifying the listener at the end of a call

    /** Reports an untracked result of a call as {@linkplain CommitListener#handedOut exposed}. Does not throw. */
    public void returned(@Nullable Object result) {
        CommitListener listener = commitListener;
        try {
            if (listener != null && result != null && CopyRules.isCopied(result)) {
                listener.handedOut(result);
            }
            returnedToResidence(result);
        } catch (VirtualMachineError exhausted) {
            // Ignored, because the call has to end. The next checkpoint compares the result anyway.
        }
    }

    /**
     * Notifies the cross-process lock, if there is one, of a result that the caller may use after the lock is released.
     */
    void returnedToResidence(@Nullable Object result) {
        CrossProcessLock ownCrossProcessLock = crossProcessLock();
        if (ownCrossProcessLock != null && result != null) {
            ownCrossProcessLock.returned(result);
        }
    }

    /**
     * Notifies the listener that a scope on the object has succeeded, unless it is nested in another scope on the
     * object.
     *
     * @param depth the nesting depth of the scope; 0 for the outermost
     * @param from the position in the log at which the scope opened
     */
    void notifyCommitted(@Nullable Object self, UndoLog log, int depth, int from) {
        CommitListener listener = commitListener;
        if (listener == null || log.endPosition() == from || log.transaction() != null) {
            return; // Not durable, nothing logged, or in a transaction, which collects its changes when it ends.
        }
        for (int i = 0; i < depth; i++) {
            if (log.scope(i).isOn(this)) {
                return;
            }
        }
        listener.committed(log, from, /* settled= */ depth == 0);
        if (depth > 0) {
            notifyOfOutcomeLater(self, listener, log);
        }
    }

    /**
     * Arranges two later notifications for a call that has succeeded within a scope on another object. A deferred task
     * calls {@code settled} once all scopes have ended. An undo log entry calls {@code rolledBack} if an enclosing
     * scope rolls the call back.
     */
    private static void notifyOfOutcomeLater(@Nullable Object self, CommitListener listener, UndoLog log) {
        try {
            log.afterwards(() -> {
                listener.settled();
                Reference.reachabilityFence(self); // Before this point, a rollback may have to save the object again.
            });
        } catch (VirtualMachineError exhausted) {
            // Neither notification can follow. Both are given now, since a rollback must not go unnoticed.
            listener.rolledBack();
            listener.settled();
            return;
        }
        try {
            log.beginEntry(/* moreReferences= */ 1, /* moreNumbers= */ 0);
            log.put(listener);
            log.endEntry(COMMITTED);
        } catch (VirtualMachineError exhausted) {
            listener.rolledBack(); // Only the entry is missing, so a rollback is assumed.
        }
    }

    /** Notifies the listener if an enclosing scope on another object rolls back a call that had succeeded. */
    private static final class CommittedUndo extends Undo {
        @Override
        protected void undo(UndoLog log) {
            ((CommitListener) Objects.requireNonNull(log.takeReference())).rolledBack();
        }

        @Override
        protected boolean isAboutState() {
            return false;
        }

        @Override
        public String toString() {
            return "changes of another object";
        }
    }

    /**
     * Notifies the listener that the lock is about to be released. Does not throw, since the release must follow.
     *
     * @param readDurability whether the caller then waits until the changes that it may have read are durable
     */
    void notifyLeaving(ReadDurability readDurability, @Nullable Site site) {
        CommitListener listener = commitListener;
        try {
            if (listener != null && isHeldByCurrentThread()) {
                listener.leaving(readDurability, site);
            }
        } catch (VirtualMachineError exhausted) {
            // The call then returns without waiting for earlier calls to become durable.
        }
    }

    // ---- acquiring the lock for work other than a call

    /**
     * Acquires the lock for work other than a call, such as a checkpoint. It waits for ordinary calls without a limit,
     * but for a transaction only up to its lock timeout, since the transaction may be waiting for this thread.
     *
     * @return false if the lock was not released in time
     */
    public boolean await() {
        return acquireOutsideCall(/* breaksDeadlock= */ false);
    }

    /**
     * Acquires the lock. Only application threads break a deadlock by throwing; Reknit's own threads keep waiting until
     * an application thread has done so.
     */
    private boolean acquireOutsideCall(boolean breaksDeadlock) {
        if (tryLock()) {
            return true;
        }
        Clock clock = Environment.current().clock();
        HolderLimit limit = new HolderLimit(this);
        boolean interrupted = false;
        try (Waiter waiter = Waiter.begin(this::owner, () -> "waits for the end of a checkpointed call")) {
            while (true) {
                long left = limit.updateRemaining(clock.nanoTime());
                if (left <= 0) {
                    return false;
                }
                try {
                    if (tryLock(Math.min(left, CHECK_INTERVAL_NANOS), TimeUnit.NANOSECONDS)) {
                        return true;
                    }
                } catch (InterruptedException e) {
                    interrupted = true;
                }
                if (breaksDeadlock) {
                    waiter.check("release or delete the object after you have released that lock");
                }
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /**
     * Limits how long a thread outside a transaction waits for a transaction. The transaction may itself be waiting for
     * this thread in a way that the JVM cannot see, such as for the result of a task. Ordinary calls are awaited
     * without a limit. The time restarts with each new holder, so a thread does not fail merely because many
     * transactions queue before it. Not thread-safe.
     */
    public static final class HolderLimit {
        private final InstanceLock lock;
        private @Nullable HeldLocks lastHolder;
        private long since;

        public HolderLimit(InstanceLock lock) {
            this.lock = lock;
        }

        /** Restarts the time if the holder has changed, and returns the nanoseconds that remain. */
        public long updateRemaining(long now) {
            HeldLocks currentHolder = lock.holder();
            if (currentHolder != lastHolder) {
                lastHolder = currentHolder;
                since = now;
            }
            return currentHolder == null ? Long.MAX_VALUE : since + currentHolder.lockTimeoutNanos() - now;
        }
    }

    // ---- handing the lock over to background work

    /**
     * Acquires the lock before any call that waits for it, unless the running call goes on for some milliseconds.
     *
     * @param sharers the number of tasks among which that wait is divided, unless the lock is {@link #reserve reserved}
     */
    public boolean tryLockAhead(int sharers) {
        boolean isLocked = super.tryLock();
        Handover waiting = isLocked ? handover : handover();
        if (waiting == null) {
            return true;
        }
        boolean wasReserved = waiting.isReserved(); // Then the owner is about to release the lock.
        try {
            if (!isLocked && !wasReserved) {
                waiting.reserve(CHECK_INTERVAL_NANOS);
            }
            isLocked =
                    isLocked || super.tryLock(wasReserved ? AHEAD_NANOS : AHEAD_NANOS / sharers, TimeUnit.NANOSECONDS);
        } catch (InterruptedException kept) {
            Thread.currentThread().interrupt();
        }
        if (isLocked || !wasReserved) {
            waiting.endReservation();
        }
        runActions(waiting);
        return isLocked;
    }

    /**
     * Runs a short action with the lock: now, or on the thread of the running call when that ends. The action may
     * throw only a {@link VirtualMachineError}, after which it is repeated.
     *
     * @return whether the action has certainly run
     */
    public boolean atEndOfCall(Runnable action) {
        if (super.tryLock()) {
            try {
                action.run();
            } finally {
                unlock();
            }
            return true;
        }
        handover().add(action);
        if (super.tryLock()) { // The call has ended meanwhile.
            unlock();
        }
        return false;
    }

    /** Makes calls give way until the next {@link #tryLockAhead}, but at most for some time. */
    public void reserve(long nanos) {
        handover().reserve(nanos);
    }

    private synchronized Handover handover() {
        Handover known = Objects.requireNonNullElseGet(handover, Handover::new);
        handover = known;
        return known;
    }

    @Override
    public boolean tryLock() {
        return super.tryLock() && (handover == null || !givesWay(handover));
    }

    @Override
    public boolean tryLock(long timeout, TimeUnit unit) throws InterruptedException {
        long left = Math.max(0, unit.toNanos(timeout));
        long end = System.nanoTime() + left;
        while (super.tryLock(left, TimeUnit.NANOSECONDS)) {
            if (handover == null || !givesWay(handover)) {
                return true;
            }
            for (long pause = RESERVED_PAUSE_NANOS;
                    left > 0 && handover.isReserved();
                    pause = Math.min(2 * pause, AHEAD_NANOS)) {
                LockSupport.parkNanos(Math.min(left, pause));
                left = end - System.nanoTime();
            }
            if (left <= 0) {
                break;
            }
        }
        return false;
    }

    /** Releases a lock that was just acquired, if it is reserved. */
    private boolean givesWay(Handover waiting) {
        runActions(waiting);
        boolean givesWay = waiting.isReserved() && getHoldCount() == 1;
        if (givesWay) {
            unlock();
        }
        return givesWay;
    }

    @Override
    public void unlock() {
        if (handover != null) {
            runActions(handover);
        }
        super.unlock();
        // An action may have been added in between. If another thread has the lock by now, that thread runs it.
        if (handover != null && handover.hasActions() && super.tryLock()) {
            runActions(handover);
            super.unlock();
        }
    }

    /** An action that takes the lock has a second hold, and so starts no further action. */
    private void runActions(Handover waiting) {
        if (getHoldCount() == 1) {
            waiting.runActions();
        }
    }

    /** Names the method or transaction that holds the lock of a durable object, for messages. */
    public String runningCall() {
        return String.valueOf(holder != null ? holder : lastCall);
    }

    // ---- rejecting changes

    /**
     * Rejects further changes, as when the object is closed: a call that changes it is rolled back, and throws. Waits
     * for the running call to end first.
     *
     * @param why a sentence that ends with the remedy; null to allow changes again
     * @throws LockTimeoutException if an atomic method holds the object, and does not end in time
     * @throws CheckpointDeadlockException if a call on the object waits for a lock that this thread holds
     */
    public void refuse(@Nullable String why) {
        if (why == null) {
            refusal = null;
            return;
        }
        if (!acquireOutsideCall(/* breaksDeadlock= */ true)) {
            throw new LockTimeoutException("An object cannot be closed, since it is held by " + holder
                    + ", which has not finished in time. Try again later, or raise its @Atomic(lockTimeout)");
        }
        try {
            refusal = why;
            changed(); // Another instance may take the object's place.
        } finally {
            unlock();
        }
    }

    /** As {@link #refuse}, but does not wait: a running call is rejected at its end. */
    public void refuseAtOnce(String why) {
        refusal = why;
    }

    /** Returns the reason why changes are rejected, or null if the object may be changed. */
    @Nullable
    String refusal() {
        return refusal;
    }

    // ---- the order in which atomic calls acquire locks

    /** Compares two locks by the order in which atomic calls acquire them. */
    static int compare(InstanceLock one, InstanceLock other) {
        int order = Integer.compare(one.rank(), other.rank());
        return order != 0 ? order : one.tieBreaker().compareTo(other.tieBreaker());
    }

    private int rank() {
        return crossProcessLock == null ? System.identityHashCode(this) : crossProcessLock.rank();
    }

    private String tieBreaker() {
        return crossProcessLock == null ? "" : crossProcessLock.tieBreaker();
    }

    // ---- the owner and the holder

    /** Returns the thread that holds this lock, or null. */
    public @Nullable Thread owner() {
        return getOwner();
    }

    /** Returns whether the owner thread is blocked, waiting or sleeping. Despite the name, it needs no transaction. */
    public boolean isHolderWaiting() {
        Thread thread = getOwner();
        return thread != null && thread.getState() != Thread.State.RUNNABLE;
    }

    /** Returns the transaction that holds this lock until it ends, or null. */
    public @Nullable HeldLocks holder() {
        return holder;
    }

    /** Sets or clears the transaction that holds this lock. The caller holds the lock. */
    void holder(@Nullable HeldLocks transaction) {
        assert isHeldByCurrentThread();
        HOLDER.lazySet(this, transaction);
    }

    /** Returns whether a transaction holds this lock. */
    public boolean isHeldByTransaction() {
        return holder != null;
    }

    // ---- the listener and the cross-process lock

    /** Returns the listener for the object's changes, or null. */
    public @Nullable CommitListener listener() {
        return commitListener;
    }

    /** Replaces the listener; null removes it. The caller holds the lock. */
    public void listener(@Nullable CommitListener listener) {
        commitListener = listener;
        UndoLog.constructed(this);
    }

    /** Returns the change tracker of the object's state, or null. */
    @Nullable
    ChangeTracker changeTracker() {
        CommitListener listener = commitListener;
        return listener == null ? null : listener.changeTracker();
    }

    /** Returns the coordinator of calls across processes, or null unless several processes share the object. */
    public @Nullable CrossProcessLock crossProcessLock() {
        return crossProcessLock;
    }

    /** Sets the cross-process lock, through which each call excludes other processes and loads their changes. */
    public void crossProcessLock(CrossProcessLock own) {
        crossProcessLock = own;
    }
}
