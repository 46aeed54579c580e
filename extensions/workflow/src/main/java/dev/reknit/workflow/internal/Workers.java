package dev.reknit.workflow.internal;

import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The threads that execute runs in the background. A run needs one of {@value #SLOTS} slots to execute. While it waits
 * on its thread, it lends the slot to another run. Thread-safe.
 */
final class Workers {
    private static final int SLOTS = 32;

    /** Any further waiting run keeps its slot, which bounds the number of threads. */
    private static final int MAX_WAITING = 1000;

    /** The pool in which this thread has a slot. */
    private static final ThreadLocal<@Nullable Workers> CURRENT = new ThreadLocal<>();

    private final Semaphore slots = new Semaphore(SLOTS, true);
    private final ThreadPoolExecutor threads;
    private final Runnable onFreeSlot;
    private int waiting;

    /** A wait in progress. Closing it takes a slot again. */
    interface Wait extends AutoCloseable {
        @Override
        void close();
    }

    Workers(ThreadFactory factory, Runnable onFreeSlot) {
        this.onFreeSlot = onFreeSlot;
        threads = new ThreadPoolExecutor(
                SLOTS, SLOTS + MAX_WAITING, 1, TimeUnit.MINUTES, new LinkedBlockingQueue<>(), factory);
        threads.allowCoreThreadTimeOut(true);
    }

    /** Asks for as many tasks as there are free slots, and executes them. Runs whose wait has ended go first. */
    void fill(IntFunction<List<Runnable>> tasks) {
        int free = slots.hasQueuedThreads() ? 0 : slots.drainPermits();
        try {
            for (Runnable each : free == 0 ? List.<Runnable>of() : tasks.apply(free)) {
                threads.execute(() -> execute(each));
                free--;
            }
        } finally {
            slots.release(free);
        }
    }

    private void execute(Runnable task) {
        CURRENT.set(this);
        try {
            task.run();
        } finally {
            releaseSlot();
        }
    }

    private void releaseSlot() {
        CURRENT.remove();
        slots.release();
        onFreeSlot.run();
    }

    /** Lends the slot of this thread, if it has one. */
    static Wait beginWait() {
        Workers pool = CURRENT.get();
        if (pool == null || !pool.addWaiting(1)) {
            return () -> {};
        }
        pool.releaseSlot();
        return () -> {
            pool.slots.acquireUninterruptibly();
            pool.addWaiting(-1);
            CURRENT.set(pool);
        };
    }

    private synchronized boolean addWaiting(int runs) {
        if (waiting + runs > MAX_WAITING) {
            return false;
        }
        waiting += runs;
        threads.setCorePoolSize(SLOTS + waiting);
        return true;
    }

    /** Returns the number of runs that wait on their threads without a slot. */
    synchronized int waiting() {
        return waiting;
    }

    boolean isIdle() {
        return slots.availablePermits() == SLOTS && waiting() == 0;
    }

    void shutdown() {
        threads.shutdown();
    }
}
