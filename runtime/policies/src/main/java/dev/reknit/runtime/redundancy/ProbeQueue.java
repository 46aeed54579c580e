package dev.reknit.runtime.redundancy;

import dev.reknit.runtime.time.Daemons;
import dev.reknit.runtime.time.Scheduler;
import dev.reknit.runtime.time.Scheduler.Cancellable;
import dev.reknit.runtime.time.SystemTime;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Runs the probes of all pools on a few threads. A thread whose probe blocks is replaced, so that members that hang do
 * not hold up the probes of others. Thread-safe.
 */
final class ProbeQueue {
    private static final long BLOCKED_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    static final ProbeQueue PROBES = new ProbeQueue(SystemTime.INSTANCE, 32);

    /** The queue for the tasks that read the members of a pool and start their probes. */
    static final ProbeQueue ROUNDS = new ProbeQueue(SystemTime.INSTANCE, 2);

    private final Scheduler scheduler;
    private final Queue<Runnable> waiting = new ArrayDeque<>();
    private final Runnable worker = Daemons.supervised(this::work);
    private final int maxThreads;
    private int threads;

    ProbeQueue(Scheduler scheduler, int maxThreads) {
        this.maxThreads = maxThreads;
        this.scheduler = scheduler;
    }

    /** Adds a task. A task that throws is treated as blocked. */
    synchronized void add(Runnable probe) {
        waiting.add(probe);
        if (threads < maxThreads) {
            scheduler.schedule(0, worker);
            threads++;
        }
    }

    private void work() {
        while (hasTaskOrLeaves()) {
            // The task is taken after these allocations, so that their failure does not lose it.
            AtomicBoolean claimed = new AtomicBoolean();
            // This thread and the timer race to claim the rest of the queue. If the timer wins, this thread leaves.
            Cancellable replacement = scheduler.schedule(BLOCKED_NANOS, () -> {
                if (!claimed.getAndSet(true)) {
                    worker.run();
                }
            });
            try {
                Runnable probe = take();
                if (probe != null) {
                    probe.run();
                }
                replacement.cancel();
            } catch (Throwable asIfBlocked) {
                return;
            }
            if (claimed.getAndSet(true)) {
                return;
            }
        }
    }

    private synchronized boolean hasTaskOrLeaves() {
        if (waiting.isEmpty()) {
            threads--;
        }
        return !waiting.isEmpty();
    }

    private synchronized @Nullable Runnable take() {
        return waiting.poll();
    }
}
