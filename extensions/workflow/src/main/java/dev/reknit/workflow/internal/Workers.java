package dev.reknit.workflow.internal;

import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The threads that execute runs in the background. New runs begin while fewer than {@value #SLOTS} are active. A run that
 * waits on its thread is not active. It continues without a free slot, because it may hold a lock that the active runs
 * need. Thread-safe.
 */
final class Workers {
    private static final int SLOTS = 32;

    /** Any further waiting run keeps its slot, which bounds the number of threads. */
    private static final int MAX_WAITING = 1000;

    /** The pool in which this thread has a slot. */
    private static final ThreadLocal<@Nullable Workers> CURRENT = new ThreadLocal<>();

    private final ThreadPoolExecutor threads;
    private final Runnable onFreeSlot;
    private int active;
    private int waiting;

    /** A wait in progress. Closing it makes the run active again. */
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

    /** Asks for as many tasks as there are free slots, and executes them.  */
    void fill(IntFunction<List<Runnable>> tasks) {
        int free = takeFreeSlots();
        try {
            for (Runnable each : free == 0 ? List.<Runnable>of() : tasks.apply(free)) {
                threads.execute(() -> execute(each));
                free--;
            }
        } finally {
            count(-free, 0);
        }
    }

    private void execute(Runnable task) {
        CURRENT.set(this);
        try {
            task.run();
        } finally {
            count(-1, 0);
            leaveSlot();
        }
    }

    private void leaveSlot() {
        CURRENT.remove();
        onFreeSlot.run();
    }

    /** Lends the slot of this thread, if it has one. */
    static Wait beginWait() {
        Workers pool = CURRENT.get();
        if (pool == null || !pool.lendSlot()) {
            return () -> {};
        }
        pool.leaveSlot();
        return () -> {
            pool.count(1, -1);
            CURRENT.set(pool);
        };
    }

    private synchronized int takeFreeSlots() {
        int free = Math.max(0, SLOTS - active);
        count(free, 0);
        return free;
    }

    private synchronized boolean lendSlot() {
        if (waiting == MAX_WAITING) {
            return false;
        }
        count(-1, 1);
        return true;
    }

    private synchronized void count(int moreActive, int moreWaiting) {
        active += moreActive;
        waiting += moreWaiting;
        threads.setCorePoolSize(Math.max(SLOTS, active) + waiting);
    }

    /** Returns the number of runs that wait on their threads without a slot. */
    synchronized int waiting() {
        return waiting;
    }

    synchronized boolean isIdle() {
        return active == 0 && waiting == 0;
    }

    void shutdown() {
        threads.shutdown();
    }
}
