package dev.reknit.runtime.durable.lifecycle;

import dev.reknit.runtime.durable.checkpoint.CallStillRunningException;
import dev.reknit.runtime.durable.context.ObjectContext;
import java.util.concurrent.TimeUnit;

/** The time that one step of a close waits for running calls, in total for all objects. It begins at construction. */
public final class GracePeriod {
    private final long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(CallStillRunningException.WAIT_SECONDS);

    /** Waits until the running call and deliveries of an object have ended. Returns false if the call has not. */
    public boolean awaitWork(ObjectContext object) {
        object.extensions().forEach(each -> each.closing(end));
        return afterCall(object, () -> {});
    }

    /** Runs an action with an object's lock, and returns true. If the period ends first, runs it without the lock. */
    public boolean afterCall(ObjectContext object, Runnable action) {
        boolean isLocked = tryLock(object);
        try {
            action.run();
            return isLocked;
        } finally {
            if (isLocked) {
                object.lock().unlock();
            }
        }
    }

    private boolean tryLock(ObjectContext object) {
        try {
            return object.lock().tryLock(end - System.nanoTime(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException deferred) {
            boolean isLocked = tryLock(object);
            Thread.currentThread().interrupt();
            return isLocked;
        }
    }
}
