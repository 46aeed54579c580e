package dev.reknit.soak;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantReadWriteLock;

/** Limits the number of calls in progress, and can pause all calls for an inspection. */
final class Going {
    private static final int MAX_STAGES = 200;

    private final Semaphore stages = new Semaphore(MAX_STAGES);
    private final ReentrantReadWriteLock calls = new ReentrantReadWriteLock(true);

    /** Takes a permit for an asynchronous call, waiting if too many stages are incomplete. */
    void begin() {
        stages.acquireUninterruptibly();
    }

    /** Returns the permit of an asynchronous call whose stage has completed. */
    void end() {
        stages.release();
    }

    /** Runs a batch of calls. Waits first if another thread is in {@link #without}. */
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
