package dev.reknit.runtime.durable.changes;

import dev.reknit.runtime.durable.context.CheckpointWriter;
import dev.reknit.runtime.durable.context.ObjectContext;
import dev.reknit.runtime.state.InstanceLock;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Takes an object's lock for background work, which gives up rather than wait for a long call. An application's thread
 * {@linkplain #run queues} like a call. A thread that serves several objects {@linkplain #tryLockAhead goes ahead}.
 */
public final class BetweenCalls {
    /** The usual wait for a running call. */
    public static final long WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private BetweenCalls() {}

    /** Runs an action with the lock and returns its result; false if the lock stays busy, or on an interrupt. */
    public static boolean run(InstanceLock lock, BooleanSupplier action) {
        try {
            return lock.tryLock(WAIT_NANOS, TimeUnit.NANOSECONDS) && runAndUnlock(lock, action);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** As {@link #run}, within a task of the object's writer. Waits as {@link #tryLockAhead} without a minimum. */
    public static boolean runAhead(ObjectContext object, long maxNanos, BooleanSupplier action) {
        return tryLockAhead(object, /* minNanos= */ 0, maxNanos) && runAndUnlock(object.lock(), action);
    }

    /**
     * Acquires the lock before any call that waits for it. Waits for the running call beyond {@code minNanos} only
     * while the object's writer has no other task.
     */
    public static boolean tryLockAhead(ObjectContext object, long minNanos, long maxNanos) {
        CheckpointWriter writer = object.store().writer();
        long idleNanos = writer.hasOwnThread() ? maxNanos : Math.min(maxNanos, WAIT_NANOS);
        for (long began = System.nanoTime(); !object.lock().tryLockAhead(writer.queued() + 1); ) {
            if (System.nanoTime() - began >= Math.max(minNanos, writer.queued() > 0 ? 0 : idleNanos)) {
                return false;
            }
        }
        return true;
    }

    private static boolean runAndUnlock(InstanceLock lock, BooleanSupplier action) {
        try {
            return action.getAsBoolean();
        } finally {
            lock.unlock();
        }
    }
}
