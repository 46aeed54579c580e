package dev.reknit.runtime.durable.shared;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Waits for semaphores in the way that calls wait for locks: an interrupt is preserved, but does not end the wait. */
public final class Semaphores {
    private Semaphores() {}

    /** Acquires a permit. Returns false if none becomes available within the given time. */
    public static boolean await(Semaphore permits, long nanos) {
        long began = System.nanoTime();
        boolean interrupted = false;
        try {
            while (true) {
                try {
                    return permits.tryAcquire(nanos - (System.nanoTime() - began), TimeUnit.NANOSECONDS);
                } catch (InterruptedException e) {
                    interrupted = true;
                }
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
