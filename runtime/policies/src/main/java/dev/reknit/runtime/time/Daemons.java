package dev.reknit.runtime.time;

import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import org.jspecify.annotations.Nullable;

/**
 * Creates the runtime's threads: daemons that retain nothing of the call that happens to create them. Also puts
 * background tasks under a {@link Supervisor}, which repeats them after any failure.
 *
 * @hidden Internal; not part of the API.
 */
public final class Daemons {
    private Daemons() {}

    /** Returns an unstarted thread without inherited thread locals and without a context class loader. */
    public static Thread create(String name, Runnable task) {
        Thread thread = new Thread(null, task, name, 0, false);
        thread.setDaemon(true);
        thread.setContextClassLoader(null);
        return thread;
    }

    /** Returns a task that blocks until the given one has returned normally. Only for the runtime's own threads. */
    public static Runnable supervised(Runnable task) {
        return new Supervisor(null, task);
    }

    /** Returns a task, for one run, that leaves the repetitions of the given one to a scheduler. */
    public static Runnable supervised(Scheduler scheduler, Runnable task) {
        return new Supervisor(scheduler, task);
    }

    /** As {@link Scheduler#schedule}, with supervision. Cancelling also prevents repetitions. */
    public static Scheduler.Cancellable schedule(Scheduler scheduler, long nanos, Runnable task) {
        return new Supervisor(scheduler, task).start(nanos);
    }

    /** Schedules a task, and only then cancels its previous run, which is thus repeated if scheduling fails. */
    public static Scheduler.Cancellable reschedule(
            Scheduler.@Nullable Cancellable previous, Scheduler scheduler, long nanos, Runnable task) {
        Scheduler.Cancellable next = schedule(scheduler, nanos, task);
        if (previous != null) {
            previous.cancel();
        }
        return next;
    }

    /** As {@link SystemTime#scheduleUpkeep}, with supervision. */
    public static Scheduler.Cancellable scheduleUpkeep(Scheduler scheduler, long nanos, Runnable task) {
        return schedule((delay, due) -> SystemTime.scheduleUpkeep(scheduler, delay, due), nanos, task);
    }

    /**
     * Makes a pool replace a thread that has died. The pool itself tries that only once, and otherwise leaves its queue
     * unserved until the next task arrives.
     */
    public static void replaceThreads(ThreadPoolExecutor pool) {
        ThreadFactory factory = pool.getThreadFactory();
        pool.setThreadFactory(worker -> factory.newThread(supervised(new Replacing(pool, worker))));
    }

    /** Runs a pool's worker, which cannot be run twice. A repetition starts a new worker instead. */
    private static final class Replacing implements Runnable {
        private final ThreadPoolExecutor pool;
        private final Runnable worker;
        private boolean hasRun;

        Replacing(ThreadPoolExecutor pool, Runnable worker) {
            this.pool = pool;
            this.worker = worker;
        }

        @Override
        public void run() {
            if (hasRun) {
                pool.prestartCoreThread();
            } else {
                hasRun = true;
                worker.run();
            }
        }
    }
}
