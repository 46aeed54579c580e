package dev.reknit.runtime.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.ref.Reference;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Waits for the garbage collector. A fixed number of collections would race with threads that still use the object. */
public final class Garbage {
    private static final long TIMEOUT_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private Garbage() {}

    /** Collects garbage until the reference is cleared, and fails if the object stays reachable. */
    public static void awaitCollected(Reference<?> reference) {
        long deadline = System.nanoTime() + TIMEOUT_NANOS;
        System.gc();
        while (!reference.refersTo(null) && System.nanoTime() - deadline < 0) {
            LockSupport.parkNanos(PAUSE_NANOS);
            System.gc();
        }
        assertThat(reference.refersTo(null)).as("the object was collected").isTrue();
    }
}
