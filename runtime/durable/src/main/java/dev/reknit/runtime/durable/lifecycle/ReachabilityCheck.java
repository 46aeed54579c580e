package dev.reknit.runtime.durable.lifecycle;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * Runs the garbage collector to find out whether an object is still reachable, before another object is rejected
 * because of it. The JDK does the same before it reports that direct memory is exhausted. Only small heaps are
 * collected, since a constructor must not pause an application with a large one.
 */
public final class ReachabilityCheck {
    private static final long MAX_BYTES = 512L << 20;
    private static final int ATTEMPTS = 4;
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    private ReachabilityCheck() {}

    /**
     * Returns whether an object has been collected, and requests a collection if necessary.
     *
     * @param gone tests whether the weak reference to the object was cleared
     */
    public static boolean hasTaken(BooleanSupplier gone) {
        return gone.getAsBoolean() || collect(gone);
    }

    /**
     * Requests garbage collections until the object is gone, up to a limit. Synchronized, because one collection may
     * serve several callers. Collections are repeated because a thread that has just used the object may still have it
     * on its stack.
     */
    private static synchronized boolean collect(BooleanSupplier gone) {
        Runtime heap = Runtime.getRuntime();
        for (int i = 0; i < ATTEMPTS && !gone.getAsBoolean(); i++) {
            if (heap.totalMemory() - heap.freeMemory() > MAX_BYTES) {
                return false;
            }
            LockSupport.parkNanos(i * PAUSE_NANOS);
            System.gc();
        }
        return gone.getAsBoolean();
    }
}
