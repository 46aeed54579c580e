package dev.reknit.runtime.durable.shared;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * Prevents the getters of one object from running during a reload, when the object's collections are empty. A getter
 * holds a <i>pin</i> while it runs. Unlike a read lock, a pin is suspended while its thread waits for a shared object,
 * because a reload may be waiting for that pin. The getter may then see the state change, as it would after a
 * concurrent call. Thread-safe.
 */
final class Pins {
    private static final long POLL_NANOS = TimeUnit.MICROSECONDS.toNanos(100);

    private static final ThreadLocal<OfThread> OF_THREAD = ThreadLocal.withInitial(OfThread::new);

    private final AtomicInteger count = new AtomicInteger();

    /** Whether a reload is running or waiting for getters. Written by the holder of the object's lock. */
    private volatile boolean reloading;

    private static final class OfThread {
        final List<Pins> pinned = new ArrayList<>();

        /** The pins before this index are suspended. */
        int firstActive;
    }

    /** Adds a pin for this thread. Returns false while the object is being reloaded. */
    boolean tryPin() {
        count.incrementAndGet(); // Increment first, because a reload sets its flag and then reads the count.
        if (reloading) {
            count.decrementAndGet();
            return false;
        }
        OF_THREAD.get().pinned.add(this);
        return true;
    }

    /** Removes the latest pin of this thread. */
    void unpin() {
        List<Pins> pinned = OF_THREAD.get().pinned;
        pinned.remove(pinned.size() - 1).count.decrementAndGet();
    }

    boolean isPinnedByThisThread() {
        OfThread thread = OF_THREAD.get();
        return thread.pinned.lastIndexOf(this) >= thread.firstActive;
    }

    /** Suspends this thread's pins while it runs a task that may wait for a shared object, or reload one. */
    static void suspendedFor(Runnable task) {
        OfThread thread = OF_THREAD.get();
        int before = thread.firstActive;
        if (before == thread.pinned.size()) {
            task.run();
            return;
        }
        List<Pins> active = List.copyOf(thread.pinned.subList(before, thread.pinned.size()));
        active.forEach(each -> each.count.decrementAndGet());
        thread.firstActive = thread.pinned.size();
        try {
            task.run();
        } finally {
            thread.firstActive = before;
            await(() -> tryResume(active), Long.MAX_VALUE);
        }
    }

    /** Takes all pins or none, so that two threads cannot each hold up the reload that the other waits for. */
    private static boolean tryResume(List<Pins> all) {
        all.forEach(each -> each.count.incrementAndGet());
        boolean isFree = all.stream().noneMatch(each -> each.reloading);
        if (!isFree) {
            all.forEach(each -> each.count.decrementAndGet());
        }
        return isFree;
    }

    /**
     * Runs a reload once the running getters have ended. New getters are blocked until the reload has ended. Returns
     * false if the wait for the running getters times out.
     */
    boolean exclusively(long limitNanos, Runnable reload) {
        reloading = true;
        try {
            boolean isFree = await(() -> count.get() == 0, limitNanos);
            if (isFree) {
                reload.run();
            }
            return isFree;
        } finally {
            reloading = false;
        }
    }

    /** Waits for the end of a running reload. The wait has no timeout, since the reload has its own. */
    void awaitReload() {
        await(() -> !reloading, Long.MAX_VALUE);
    }

    /**
     * Waits until a condition holds. Returns false on timeout. An interrupt does not end the wait, but the interrupt
     * status is preserved.
     */
    static boolean await(BooleanSupplier condition, long limitNanos) {
        long began = System.nanoTime();
        boolean interrupted = false;
        try {
            while (!condition.getAsBoolean()) {
                long waited = System.nanoTime() - began;
                if (waited >= limitNanos) {
                    return false;
                }
                interrupted |= Thread.interrupted();
                LockSupport.parkNanos(Math.max(POLL_NANOS, Math.min(100 * POLL_NANOS, waited / 8)));
            }
            return true;
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
