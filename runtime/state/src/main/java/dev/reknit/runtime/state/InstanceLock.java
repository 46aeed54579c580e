package dev.reknit.runtime.state;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.reknit.CheckpointDeadlockException;
import dev.reknit.LockTimeoutException;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.Site;
import dev.reknit.runtime.time.Clock;
import java.lang.ref.Reference;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReferenceFieldUpdater;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The lock that checkpointed calls on one object hold: {@link ReentrantLock}'s, so a virtual thread
 * that waits is not pinned, and waiting does not end by an interrupt. A thread that would wait for
 * ever, since the threads in front of it wait for what it holds, is told so ({@link LockWait}).
 *
 * <p>Methods that take the monitor of their object around all that they do take it before this lock, so callers that have it already are never in the
 * way of a call that is half done.
 *
 * @hidden Linkage for woven code; not part of the API.
 */
public final class InstanceLock extends ReentrantLock {
    private static final long serialVersionUID = 1;

    /** By identity, for objects that have no place for it. A lock stays as long as its object does, so all calls find the same. */
    private static final class UntrackedLocks {
        // In a class of its own, so that Caffeine is loaded only if it is needed.
        static final Cache<Object, InstanceLock> CACHE =
                Caffeine.newBuilder().weakKeys().executor(Runnable::run).build();
    }

    private static final Undo COMMITTED = new CommittedUndo();

    private static final AtomicReferenceFieldUpdater<InstanceLock, @Nullable HeldLocks> HOLDER =
            AtomicReferenceFieldUpdater.newUpdater(InstanceLock.class, HeldLocks.class, "holder");

    /** How often who waits looks whether there is another holder. */
    private static final long LOOK_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Who is told of changes; null for objects that are not durable. Set before others know the object, or with the lock held. */
    private transient @Nullable CommitListener changes;

    /** Why nothing may change the object; null if it may be changed. Set and read with the lock held. */
    private transient volatile @Nullable String refusal;

    /** What has it to the end of an atomic unit; null while a call has it for itself. Written with the lock held, read by those who wait. */
    private transient volatile @Nullable HeldLocks holder;

    /** Null unless the object moves between processes. Set before other threads know the object. */
    private transient @Nullable Residence residence;

    private InstanceLock() {}

    /** Returns null unless the object moves between processes. */
    public @Nullable Residence residence() {
        return residence;
    }

    /** Has each call bring the object to this process first. */
    public void residence(Residence own) {
        residence = own;
    }

    /** Returns its place in the order in which atomic calls take their locks. */
    int rank() {
        return residence == null ? System.identityHashCode(this) : residence.rank();
    }

    /** Returns whether the thread that has the lock waits for this one, directly or through others. */
    public boolean isOwnerWaitingForThisThread() {
        try (Waiter waiter = Waiter.begin(this::owner, () -> "waits for another process")) {
            return !waiter.circleOfWaiters().isEmpty();
        }
    }

    /**
     * From now on, a call that changes the object is taken back, and throws.
     *
     * @param why a sentence that ends with the cure; null if it may be changed again
     * @throws LockTimeoutException if an atomic method changes the object, and does not end in time
     * @throws CheckpointDeadlockException if a call on the object waits for a lock that this thread holds
     */
    public void refuse(@Nullable String why) {
        if (why == null) {
            refusal = null;
            return;
        }
        if (!await(true)) {
            throw new LockTimeoutException("An object cannot be closed, since it is held by " + holder
                    + ", which has not finished in time. Try again later, or raise its @Atomic(lockTimeout)");
        }
        try {
            refusal = why;
        } finally {
            unlock();
        }
    }

    /** Why nothing may change the object; null if it may be changed. */
    @Nullable
    String refusal() {
        return refusal;
    }

    /** Who is told of changes of the object that it belongs to; null if nobody is. */
    public @Nullable CommitListener listener() {
        return changes;
    }

    /** What keeps the objects of the state; null if nothing does. */
    @Nullable
    Keeper keeper() {
        CommitListener listener = changes;
        return listener == null ? null : listener.keeper();
    }

    /** Has somebody told of changes, in place of who was; null for nobody. To be called with the lock held. */
    public void listener(@Nullable CommitListener listener) {
        changes = listener;
    }

    /**
     * Returns the listener that {@link #tell} has set, or null.
     *
     * @deprecated Use {@link #listener()}.
     */
    @Deprecated
    public @Nullable Changes changes() {
        return changes instanceof Changes listener ? listener : null;
    }

    /**
     * Replaces the listener.
     *
     * @deprecated Use {@link #listener(CommitListener)}.
     */
    @Deprecated
    public void tell(@Nullable Changes listener) {
        listener(listener);
    }

    /** A scope on the object keeps its changes; tells so, unless it is within another one on the object. */
    void committed(@Nullable Object self, UndoLog log, int depth, int from) {
        CommitListener listener = changes;
        if (listener == null || log.mark() == from || log.unit() != null) {
            return; // An atomic unit looks once for all that it has changed, when it ends.
        }
        for (int i = 0; i < depth; i++) {
            if (log.scope(i).isOn(this)) {
                return;
            }
        }
        listener.committed(log, from, depth == 0);
        if (depth > 0) {
            noteFor(self, listener, log);
        }
    }

    /** A call on the object returns something: tells of it if it {@linkplain CommitListener#handedOut cannot tell} of its changes. Does not throw. */
    public void returned(@Nullable Object result) {
        CommitListener listener = changes;
        try {
            if (listener != null && result != null && CopyRules.isCopied(result)) {
                listener.handedOut(result);
            }
        } catch (VirtualMachineError exhausted) {
            // The call has to end. The next checkpoint compares it all the same.
        }
    }

    /** As {@link CommitListener#leaving}. Does not throw, since the lock has to be given up in any case. */
    void leaving(Answer answer, @Nullable Site site) {
        CommitListener listener = changes;
        try {
            if (listener != null && isHeldByCurrentThread()) {
                listener.leaving(answer, site);
            }
        } catch (VirtualMachineError exhausted) {
            // The call does not wait for those before it.
        }
    }

    private static void noteFor(@Nullable Object self, CommitListener listener, UndoLog log) {
        try {
            log.afterwards(() -> {
                listener.settled();
                Reference.reachabilityFence(self); // Until now, a rollback may have to save it again.
            });
        } catch (VirtualMachineError exhausted) {
            listener.takenBack();
            listener.settled();
            return;
        }
        try {
            log.begin(1, 0);
            log.put(listener);
            log.end(COMMITTED);
        } catch (VirtualMachineError exhausted) {
            listener.takenBack();
        }
    }

    /** Of a scope that has kept its changes within others, on other objects. */
    private static final class CommittedUndo extends Undo {
        @Override
        protected void undo(UndoLog log) {
            ((CommitListener) Objects.requireNonNull(log.takeReference())).takenBack();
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

    /** The lock of an object; the same for each call. */
    public static InstanceLock of(Object object) {
        if (object instanceof Tracked tracked) {
            InstanceLock lock = tracked.reknit$lock();
            return lock != null ? lock : create(tracked);
        }
        return UntrackedLocks.CACHE.get(object, any -> new InstanceLock());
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

    /**
     * Waits for the lock and takes it; this thread may have it already. Returns without it if the thread that has it stands still until this one lets go
     * of the object's monitor.
     *
     * @throws CheckpointDeadlockException if it would wait for ever; it does not have the lock then
     */
    void enter(Object object, Site site) {
        CommitListener listener = changes;
        if (listener != null && !isHeldByCurrentThread()) {
            listener.entering(site);
        }
        if (residence != null && !isHeldByCurrentThread()) {
            enterMovable(residence, object, site);
        } else if (!tryLock()) {
            new LockWait(this, object, site).enter();
        }
    }

    private void enterMovable(Residence movable, Object object, Site site) {
        movable.awaitHandover();
        if (!tryLock()) {
            new LockWait(this, object, site).enter();
        }
        if (isHeldByCurrentThread()) {
            try {
                movable.acquire();
            } catch (Throwable failure) {
                leave(0);
                throw failure;
            }
        }
    }

    /**
     * Waits until no other thread has the lock, and does not take it. Who is about to take the object's monitor may be told that it would wait for ever,
     * as long as it waits here.
     *
     * @throws CheckpointDeadlockException if it would
     */
    void pass(Object object, Site site) {
        if (!isHeldByCurrentThread()) {
            new LockWait(this, object, site).pass();
        }
    }

    /**
     * Takes the lock for what is no call, such as a checkpoint. It waits for calls, but for an atomic unit only as long as calls do: that may wait for
     * this thread.
     *
     * @return false if it was not free in time
     */
    public boolean await() {
        return await(false);
    }

    /** Threads of the application break a deadlock; ours go on when they have. */
    private boolean await(boolean breaksDeadlock) {
        if (tryLock()) {
            return true;
        }
        Clock clock = Environment.current().clock();
        HolderLimit limit = new HolderLimit(this);
        boolean interrupted = false;
        try (Waiter waiter = Waiter.begin(this::owner, () -> "waits for the end of a checkpointed call")) {
            while (true) {
                long left = limit.left(clock.nanoTime());
                if (left <= 0) {
                    return false;
                }
                try {
                    if (tryLock(Math.min(left, LOOK_NANOS), TimeUnit.NANOSECONDS)) {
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
     * How long who is in no atomic unit waits for those who are: a unit may wait for this thread in its turn, as for the result of a task, of which the
     * JVM knows nothing. Calls that end by themselves are waited for without a limit. Each unit has its time anew, so nobody fails who is only one of many.
     * For one thread.
     */
    static final class HolderLimit {
        private final InstanceLock lock;
        private @Nullable HeldLocks unit;
        private long since;

        HolderLimit(InstanceLock lock) {
            this.lock = lock;
        }

        /** How many nanoseconds are left at a time. */
        long left(long now) {
            HeldLocks holds = lock.holder();
            if (holds != unit) {
                unit = holds;
                since = now;
            }
            return holds == null ? Long.MAX_VALUE : since + holds.limitNanos() - now;
        }
    }

    /** What has it to the end of an atomic unit; null if none does. */
    @Nullable
    HeldLocks holder() {
        return holder;
    }

    /** Whether an atomic unit has it. */
    public boolean isHeldByUnit() {
        return holder != null;
    }

    /** A unit has it from now on, or has it no more. To be called with the lock held. */
    void holder(@Nullable HeldLocks unit) {
        HOLDER.lazySet(this, unit);
    }

    /** The thread that has it; null if none has. */
    @Nullable
    Thread owner() {
        return getOwner();
    }

    /**
     * Lets go of what was taken, and of what inner calls could not let go of because the stack was
     * full.
     *
     * @param heldBefore how often this thread held it when it took it
     */
    void leave(int heldBefore) {
        if (heldBefore == 0 && holder != null && isHeldByCurrentThread()) {
            holder(null);
        }
        while (getHoldCount() > heldBefore) {
            unlock();
        }
    }
}
