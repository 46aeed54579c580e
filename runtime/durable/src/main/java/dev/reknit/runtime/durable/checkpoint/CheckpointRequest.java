package dev.reknit.runtime.durable.checkpoint;

import dev.reknit.LockTimeoutException;
import dev.reknit.runtime.durable.context.ObjectContext;
import dev.reknit.runtime.durable.context.ObjectState;
import dev.reknit.runtime.durable.context.ObjectTask;
import dev.reknit.runtime.durable.context.StoreContext;
import dev.reknit.runtime.state.InstanceLock;
import java.lang.ref.Reference;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * A queued checkpoint, which decides how long it stays postponed while a call holds its object. There is no limit,
 * unless the object has no known change, a transaction outlasts its lock timeout, or the store stops. Thread-safe.
 */
final class CheckpointRequest implements ObjectTask {
    /** The wait of an object without known changes, which would only be searched for writes by reflection. */
    private static final long UNCHANGED_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** The wait after the deadline of a stop, so that a hanging call leaves time for the calls on other objects. */
    private static final long LATE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final ObjectContext object;
    private final Object self;
    private final CheckpointReason reason;
    private final Supplier<CheckpointTask> attempts;
    private final InstanceLock.HolderLimit holderLimit;

    /** The value of {@link System#nanoTime} when the first attempt met a call; 0 before. */
    private volatile long postponedAt;

    private volatile boolean seemsUnchanged;

    CheckpointRequest(ObjectContext object, Object self, CheckpointReason reason, Supplier<CheckpointTask> attempts) {
        this.object = object;
        this.self = self;
        this.reason = reason;
        this.attempts = attempts;
        this.holderLimit = new InstanceLock.HolderLimit(object.lock());
    }

    @Override
    public boolean tryRun() {
        CheckpointTask attempt = attempts.get();
        boolean isDone = object.store().writer().run(object, attempt);
        Reference.reachabilityFence(self);
        if (isDone) {
            return true;
        }
        postponedAt = postponedAt == 0 ? System.nanoTime() : postponedAt;
        seemsUnchanged = attempt.seemsUnchanged();
        boolean isOverdue = isOverdue();
        if (isOverdue && !seemsUnchanged && object.isReady()) {
            throw timeout();
        }
        return isOverdue && seemsUnchanged; // For a closed object, the next attempt throws.
    }

    @Override
    public synchronized boolean isOverdue() {
        StoreContext store = object.store();
        long waited = System.nanoTime() - postponedAt;
        if (object.state() == ObjectState.CLOSED || (seemsUnchanged && waited >= UNCHANGED_NANOS)) {
            return true;
        }
        return isPartOfStop()
                ? waited >= LATE_NANOS && store.isPastStopDeadline()
                : holderLimit.updateRemaining(store.environment().clock().nanoTime()) <= 0;
    }

    private boolean isPartOfStop() {
        return reason == CheckpointReason.SHUTDOWN || object.store().isDraining();
    }

    /**
     * Only the final checkpoint is logged. Otherwise the requester receives the exception, or a trigger tries again.
     */
    private RuntimeException timeout() {
        if (!isPartOfStop()) {
            return new LockTimeoutException("No checkpoint of " + object
                    + " is written: an @Atomic method that holds it has not finished in time. Do not wait for a"
                    + " checkpoint in it; if it needs the time, raise its lockTimeout");
        }
        IllegalStateException busy = new CallStillRunningException(object);
        if (reason == CheckpointReason.SHUTDOWN) {
            object.store().failed(object, busy);
        }
        return busy;
    }
}
