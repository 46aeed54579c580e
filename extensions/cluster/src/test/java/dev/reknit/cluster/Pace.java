package dev.reknit.cluster;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;

/** Blocks calls in all members until it is released. */
public final class Pace {
    private static volatile CountDownLatch held = new CountDownLatch(0);

    /** The thread that is to {@link #linger} once. */
    static final AtomicReference<Thread> LINGERING = new AtomicReference<>();

    private Pace() {}

    /** Waits. */
    public static void pass() {
        try {
            held.await();
        } catch (InterruptedException stop) {
            throw new IllegalStateException(stop);
        }
    }

    static void hold() {
        held = new CountDownLatch(1);
    }

    static void go() {
        held.countDown();
    }

    /** Waits for an interrupt, and then ignores it. */
    public static void linger() {
        if (LINGERING.compareAndSet(Thread.currentThread(), null)) {
            while (!Thread.interrupted()) {
                LockSupport.park();
            }
        }
    }
}
