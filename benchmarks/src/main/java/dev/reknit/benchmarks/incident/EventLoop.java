package dev.reknit.benchmarks.incident;

import dev.reknit.runtime.time.Clock;
import dev.reknit.runtime.time.Scheduler;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Runs timers on the thread that created it, in virtual or real time. Only {@link #execute} is thread-safe. */
final class EventLoop implements Clock, Scheduler, Executor {
    static final long MILLISECOND = 1_000_000;
    static final long SECOND = 1_000 * MILLISECOND;

    private final boolean real;
    private final long originNanos = System.nanoTime();
    private final Thread thread = Thread.currentThread();
    private final PriorityQueue<Timer> timers = new PriorityQueue<>();
    private final Queue<Runnable> submitted = new ConcurrentLinkedQueue<>();
    private long virtualNanos;

    EventLoop(boolean real) {
        this.real = real;
    }

    void runUntil(BooleanSupplier done) {
        while (!done.getAsBoolean()) {
            Runnable task = submitted.poll();
            if (task == null) {
                long due = timers.element().dueNanos;
                if (real && due > nanoTime()) {
                    LockSupport.parkNanos(due - nanoTime());
                } else {
                    virtualNanos = due;
                    task = timers.remove().task;
                }
            }
            if (task != null) {
                task.run();
            }
        }
    }

    @Override
    public long nanoTime() {
        return real ? System.nanoTime() - originNanos : virtualNanos;
    }

    @Override
    public void sleep(long nanos) {
        throw new UnsupportedOperationException("Tasks of the event loop must not block");
    }

    @Override
    public Cancellable schedule(long nanos, Runnable task) {
        Timer timer = new Timer(nanoTime() + Math.max(0, nanos), task);
        timers.add(timer);
        return timer;
    }

    @Override
    public void execute(Runnable task) {
        submitted.add(task);
        LockSupport.unpark(thread);
    }

    private static final class Timer implements Cancellable, Comparable<Timer> {
        private final long dueNanos;
        private @Nullable Runnable task;

        Timer(long dueNanos, Runnable task) {
            this.dueNanos = dueNanos;
            this.task = task;
        }

        @Override
        public void cancel() {
            task = null;
        }

        @Override
        public int compareTo(Timer other) {
            return Long.compare(dueNanos, other.dueNanos);
        }
    }
}
