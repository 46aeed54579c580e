package dev.reknit.runtime.durable.lifecycle;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * Asks the garbage collector whether somebody still refers to an object, before another one is refused because of it;
 * as the JDK does before it says that there is no memory for buffers. Only where that takes a moment: who constructs an
 * object must not stop a program with a large heap.
 */
public final class Collector {
    private static final long MAX_BYTES = 512L << 20;
    private static final int ATTEMPTS = 4;
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    private Collector() {}

    /**
     * Whether an object is gone, perhaps after a collection.
     *
     * @param gone whether the weak reference to it was cleared
     */
    public static boolean hasTaken(BooleanSupplier gone) {
        return gone.getAsBoolean() || collect(gone);
    }

    /**
     * One at a time: it may have been for several. A thread that has just ended with the object may still have it on
     * its stack.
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
