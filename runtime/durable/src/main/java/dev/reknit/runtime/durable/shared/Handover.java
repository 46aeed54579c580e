package dev.reknit.runtime.durable.shared;

import dev.reknit.LockTimeoutException;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.Identity;
import dev.reknit.runtime.durable.changes.UnsavedState;
import dev.reknit.runtime.durable.checkpoint.CheckpointReason;
import dev.reknit.runtime.durable.context.MovableObject;
import dev.reknit.runtime.durable.context.ObjectExtension;
import dev.reknit.runtime.durable.context.ObjectState;
import dev.reknit.runtime.durable.lifecycle.DurableObject;
import dev.reknit.runtime.durable.lifecycle.DurableStore;
import dev.reknit.runtime.durable.lifecycle.NewObject;
import dev.reknit.runtime.state.InstanceLock;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.store.SharedStore.Ownership;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Moves an object that {@code Checkpoints.get} has loaded from a shared store between processes.
 *
 * <p>When another process waits, new calls are held back, running ones end, and the object is saved and released. The
 * Java object stays, and is <i>away</i>. Its next call acquires it again, and recovers it in place under a new {@link
 * DurableObject}. That happens with the object's lock held, so each acquisition serves at least one call. An object that
 * was taken over after the lease expired is reloaded in the same way.
 *
 * <p>Thread-safe.
 */
final class Handover implements MovableObject, ObjectExtension {
    /** How long an attempt holds new calls back for running ones, which may be waiting for them. */
    private static final long ATTEMPT_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private static final long SAVE_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long PIN_POLL_NANOS = TimeUnit.MICROSECONDS.toNanos(200);
    private static final ThreadLocal<List<Handover>> PINNED = ThreadLocal.withInitial(ArrayList::new);

    private final SharedHome shared;
    private final Object self;
    private final InstanceLock lock;
    private final ConstructedState constructed;
    private final AtomicInteger pins = new AtomicInteger();
    private final AtomicBoolean attempting = new AtomicBoolean();
    private volatile @Nullable CompletableFuture<Boolean> attempt;
    private volatile long nextAttemptNanos = System.nanoTime();

    /** Written with the lock held, as are the fields below. */
    private volatile DurableObject durable;

    /** Null while the object is away. */
    private volatile @Nullable Ownership ownership;

    private volatile boolean ended;

    /** Whether the state in memory is still that of the constructor. */
    private boolean pristine = true;

    Handover(SharedHome shared, DurableObject durable, Object self) {
        this.shared = shared;
        this.durable = durable;
        this.self = self;
        this.lock = durable.lock();
        this.ownership = shared.ownership(durable.identity());
        this.constructed = new ConstructedState(durable, self);
        lock.residence(this);
        durable.context().extend(this);
    }

    /** A thread with a pin does not wait, since a handover may be waiting for it. */
    @Override
    public void awaitHandover() {
        CompletableFuture<Boolean> running = attempt;
        if (running != null && PINNED.get().isEmpty()) {
            running.join();
        }
    }

    @Override
    public int rank() {
        return HandoverDeadlocks.rank(durable.identity());
    }

    @Override
    public void acquire() {
        if (!isHere()) {
            try (Environment.Binding here = shared.environment().bind()) {
                UndoLog.apart(this::reload);
            }
        }
    }

    @Override
    public void acquireAndPin() {
        pin();
        boolean here = false;
        try {
            here = isHere();
        } finally {
            if (!here) {
                unpin();
            }
        }
        if (!here) {
            // A call that is running on a lost object may be waiting for this thread.
            if (!(isAway() ? lock.await() : tryLock(SAVE_NANOS))) {
                throw new LockTimeoutException(
                        durable + " has to be reloaded, but another thread still holds it. Try again");
            }
            try {
                acquire();
                addPin();
            } finally {
                lock.unlock();
            }
        }
    }

    @Override
    public void pin() {
        awaitHandover();
        addPin();
    }

    private void addPin() {
        PINNED.get().add(this);
        pins.incrementAndGet();
    }

    @Override
    public void unpin() {
        pins.decrementAndGet();
        PINNED.get().remove(this);
    }

    @Override
    public boolean isUsedByThisThread() {
        return lock.isHeldByCurrentThread() || PINNED.get().contains(this);
    }

    /** Returns whether the object needs no reload. Asks the store if the lease may have expired. */
    @Override
    public boolean isHere() {
        Ownership own = ownership;
        return (own != null && own.isCertain()) || hasEnded() || (own != null && own.confirm());
    }

    private void reload() {
        if (!isAway()) {
            leave();
        }
        Identity identity = durable.identity();
        DurableStore store = shared.enter(durable.type(), identity, true);
        DurableObject next = shared.assemble(new NewObject(self, durable.type(), identity), store);
        try {
            List<String> past =
                    store.contents().resolver().begin(identity, durable.type().formerNames());
            boolean isSaved = next.context().store().hasAnythingOf(next.identity());
            next.context().extend(this);
            next.origin().succeed(durable.origin());
            if ((!isSaved && !pristine) || store.claims().claim(next) != null) {
                end(removed(identity));
                return;
            }
            pristine = !isSaved;
            durable.unsaved().table().keeper().retire();
            durable = next;
            next.listen(past);
            constructed.restore();
            next.recover(self);
            ownership = shared.ownership(identity);
        } catch (Throwable failure) {
            next.end("it could not be reloaded");
            store.claims().leave(next);
            throw failure;
        } finally {
            shared.leave(store, identity);
        }
    }

    /** Starts an attempt to hand the object over. The store repeats the request for as long as a process waits. */
    void wanted() {
        if (System.nanoTime() - nextAttemptNanos >= 0 && !attempting.getAndSet(true)) {
            SharedHome.HANDOVERS.execute(this::attempt);
        }
    }

    private void attempt() {
        CompletableFuture<Boolean> running = new CompletableFuture<>();
        attempt = running;
        try (Environment.Binding here = shared.environment().bind()) {
            boolean done = handOver();
            shared.deadlocks().attempted(this, done);
            nextAttemptNanos = System.nanoTime() + (done ? 0 : ATTEMPT_NANOS / 2);
        } catch (RuntimeException unsaved) {
            nextAttemptNanos = System.nanoTime() + SAVE_NANOS;
            durable.context().store().failed(durable.context(), unsaved);
        } finally {
            attempt = null;
            attempting.set(false);
            running.complete(true);
        }
    }

    private boolean handOver() {
        long deadline = System.nanoTime() + ATTEMPT_NANOS;
        while (pins.get() > 0
                || durable.store().isEntered()
                || !durable.context().isSettled()) {
            if (System.nanoTime() - deadline > 0) {
                return false;
            }
            LockSupport.parkNanos(PIN_POLL_NANOS);
        }
        if (!tryLock(ATTEMPT_NANOS)) {
            return false;
        }
        try {
            if (isAway() || hasEnded()) {
                return true;
            }
            if (durable.context().isReady() && durable.calls().replaysCalls() && !isLost()) {
                // Spares the next process a replay, possibly with another version of the class.
                var unused = durable.checkpointer().request(CheckpointReason.RELEASED, false);
            }
            if (!durable.checkpointer().isRequested()) {
                return leaveIfIdle();
            }
        } finally {
            lock.unlock();
        }
        return leaveAfterCheckpoints();
    }

    private boolean leaveAfterCheckpoints() {
        long deadline = System.nanoTime() + SAVE_NANOS;
        while (durable.checkpointer().isRequested() && System.nanoTime() - deadline < 0) {
            LockSupport.parkNanos(PIN_POLL_NANOS);
        }
        if (!tryLock(ATTEMPT_NANOS)) {
            return false;
        }
        try {
            return !durable.checkpointer().isRequested() && leaveIfIdle();
        } finally {
            lock.unlock();
        }
    }

    private boolean leaveIfIdle() {
        Ownership own = ownership;
        if (own == null
                || pins.get() > 0
                || durable.context().state() != ObjectState.READY
                || !durable.context().isSettled()) {
            return false;
        }
        ownership = null; // First: a getter or a constructor announces itself, and then reads this.
        try {
            if (pins.get() > 0 || durable.store().isEntered()) {
                return false;
            }
            if (!isLost()) {
                save();
            }
            own = null;
            leave();
            return true;
        } finally {
            ownership = own;
        }
    }

    private boolean isLost() {
        return durable.store().store().failure() != null;
    }

    /** Commits the changes that no journaled call has, and those of calls that did not wait. */
    private void save() {
        UnsavedState unsaved = durable.unsaved();
        unsaved.watchList().suspend(() -> {
            if (unsaved.findChanges(true, true)) {
                durable.calls().flush();
                durable.calls().referred().save(false);
            }
            return true;
        });
        durable.store().store().awaitDurable(durable.log().last());
    }

    private void leave() {
        ownership = null;
        pristine &= !durable.checkpointer().isUsed()
                && !durable.unsaved().pending().hasUnlogged()
                && !durable.context().store().hasAnythingOf(durable.identity());
        durable.end("it was handed over to another process. Change it only through its methods");
        durable.store().claims().leave(durable);
        shared.releaseIfUnused(durable.identity());
    }

    private boolean tryLock(long nanos) {
        try {
            return lock.tryLock() || lock.tryLock(nanos, TimeUnit.NANOSECONDS);
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** As {@link ObjectOrigin#givesWay}, for an object that is away. */
    boolean givesWay(DurableObject to) {
        if (lock.tryLock()) {
            try {
                ended |= isAway() && durable.origin().givesWay(to);
            } finally {
                lock.unlock();
            }
        }
        return ended;
    }

    /** Rejects changes from now on, and never reloads the object again. Waits for a running call. */
    void end(String why) {
        lock.refuse(why); // Detects deadlocks.
        lock.lock();
        try {
            ended = true;
            durable.context().fenceAndClose(why);
        } finally {
            lock.unlock();
        }
    }

    static String removed(Identity identity) {
        return identity + " is no longer in its store. Checkpoints.get creates a new object";
    }

    /** Returns whether the object was closed for good, or its first recovery has failed. */
    boolean hasEnded() {
        Ownership own = ownership;
        ObjectState state = durable.context().state();
        boolean closed = state == ObjectState.CLOSED || state == ObjectState.FAILED;
        return ended || (closed && own != null && own == ownership);
    }

    boolean isAway() {
        return ownership == null;
    }

    DurableObject durable() {
        return durable;
    }

    Object self() {
        return self;
    }

    @Override
    public void constructorReturned() {
        constructed.constructorReturned();
    }

    @Override
    public void factoryReturned() {
        constructed.factoryReturned();
    }

    @Override
    public boolean reloads() {
        return !hasEnded();
    }
}
