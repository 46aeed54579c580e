package dev.reknit.runtime.durable.changes;

import dev.reknit.runtime.state.InstanceLock;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Takes an object's lock for background work, which gives up rather than wait for a long call. */
public final class BetweenCalls {
    private static final long MAX_WAIT_MILLIS = 100;

    private BetweenCalls() {}

    /** Runs an action with the lock and returns its result; false if the lock stays busy, or on an interrupt. */
    public static boolean run(InstanceLock lock, BooleanSupplier action) {
        try {
            if (!lock.tryLock(MAX_WAIT_MILLIS, TimeUnit.MILLISECONDS)) {
                return false;
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return false;
        }
        try {
            return action.getAsBoolean();
        } finally {
            lock.unlock();
        }
    }
}
