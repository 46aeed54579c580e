package dev.reknit.soak;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantReadWriteLock;

/** Limits the number of calls in progress, and can pause all calls for an inspection. */
final class Going {
    private static final int MAX_STAGES = 200;

    private final Semaphore stages = new Semaphore(MAX_STAGES);
    private final ReentrantReadWriteLock calls = new ReentrantReadWriteLock(true);

    /** Called before a stage is requested. */
    void begin() {
        stages.acquireUninterruptibly();
    }

    /** A stage has completed. */
    void end() {
        stages.release();
    }

    /** Makes some calls, and first waits while a thread is in {@link #without}. */
    void with(Runnable some) {
        calls.readLock().lock();
        try {
            some.run();
        } finally {
            calls.readLock().unlock();
        }
    }

    /**
     * Runs a task while no call is in progress. Returns the number of stages that failed to complete before the task
     * ran.
     */
    int without(Runnable something) throws InterruptedException {
        calls.writeLock().lock();
        try {
            boolean all = stages.tryAcquire(MAX_STAGES, 30, TimeUnit.SECONDS);
            int lost = all ? 0 : MAX_STAGES - stages.availablePermits();
            something.run();
            if (all) {
                stages.release(MAX_STAGES);
            }
            return lost;
        } finally {
            calls.writeLock().unlock();
        }
    }
}
