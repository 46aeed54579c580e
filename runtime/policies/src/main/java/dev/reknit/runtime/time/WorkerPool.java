package dev.reknit.runtime.time;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A pool for application code that may block or never end. It uses platform threads, because a virtual
 * thread that computes or is pinned would keep its carrier from others. The threads are daemons, and end after a minute
 * without work. Tasks start in order of arrival. Thread-safe.
 *
 * <p>Up to a core size, a task that finds no idle thread gets a new one. Beyond that, the owner calls {@link #relieve}
 * periodically while tasks wait, which adds threads if the existing ones seem blocked. A thousand short tasks therefore
 * do not create a thousand threads, and a few blocked ones do not stall the rest.
 *
 * @hidden Internal; not part of the API.
 */
public final class WorkerPool {
    /** The system property that limits the threads of a pool. */
    private static final String MAX_PROPERTY = "reknit/threads/max";

    private static final int DEFAULT_MAX = 1_000;
    private static final long IDLE_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** The minimum time between two reports of exhaustion. */
    private static final long REPORT_GAP_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** The pool grows if its queue would take more than this many intervals of {@link #relieve} to drain. */
    private static final int MAX_DRAIN_INTERVALS = 10;

    /** The result of {@link #shortage} if there is nothing to report. */
    private static final int NOTHING = -1;

    /** The interval of {@link #relieve} while tasks wait. */
    static final long MAX_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    /** The interval after the operating system has refused a thread. */
    private static final long AFTER_REFUSAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final String name;
    private final int coreSize;
    private final int maxSize;
    private final IntConsumer exhausted;

    private final ReentrantLock lock = new ReentrantLock();

    /** Signalled when a task arrives. The lock guards all fields below. */
    private final Condition arrival = lock.newCondition();

    private final Runnable worker = Daemons.supervised(this::work);

    /**
     * Runs {@link #release} until it succeeds. Locking can fail for lack of heap, and the thread would then never count
     * as idle.
     */
    private final Runnable releasing = Daemons.supervised(this::release);

    /** The number of tasks that {@link #waiting} holds without growing. */
    private int capacity = 16;

    private Deque<Runnable> waiting = new ArrayDeque<>(capacity);
    private int threads;

    /** The number of threads without a task. */
    private int idleThreads;

    private long created;

    /** The number of tasks that have started so far. */
    private long startedTasks;

    private long startedAtLastRelieve;

    /** Whether the last attempt to start a thread failed. */
    private volatile boolean refused;

    /** When exhaustion was last reported. */
    private long reportedNanos = System.nanoTime() - REPORT_GAP_NANOS;

    /**
     * Creates a pool without threads.
     *
     * @param name the prefix of the threads' names
     * @param coreSize the core size
     * @param maxSize the maximum size
     * @param exhausted receives the number of threads if a task finds none and the pool cannot grow, at most once a
     *     minute; must not throw
     */
    public WorkerPool(String name, int coreSize, int maxSize, IntConsumer exhausted) {
        this.name = name;
        this.coreSize = Math.min(coreSize, maxSize);
        this.maxSize = maxSize;
        this.exhausted = exhausted;
    }

    /** Returns the configured limit on the threads of a pool, or the default if none above 0 is set. */
    public static int maxThreads() {
        int asked = Integer.getInteger(MAX_PROPERTY, DEFAULT_MAX);
        return asked > 0 ? asked : DEFAULT_MAX;
    }

    /**
     * Runs a task as soon as a thread is available. Its exceptions are discarded.
     *
     * @return whether one is available now
     */
    public boolean execute(Runnable task) {
        return add(task, /* mayWait= */ true);
    }

    /**
     * Runs a task if a thread is available now. Its exceptions are discarded.
     *
     * @return false if the task was not accepted
     */
    public boolean offer(Runnable task) {
        return add(task, /* mayWait= */ false);
    }

    private boolean add(Runnable task, boolean mayWait) {
        boolean allHaveThreads;
        int shortage;
        lock.lock();
        try {
            // Grow the queue here, because an ArrayDeque loses all its elements if it runs out of heap as it grows.
            if (waiting.size() == capacity) {
                Deque<Runnable> larger = new ArrayDeque<>(2 * capacity);
                larger.addAll(waiting);
                waiting = larger;
                capacity *= 2;
            }
            waiting.addLast(task);
            try {
                arrival.signal();
            } catch (OutOfMemoryError unsignalled) {
                // That thread may never resume. The task is queued, and must not be added again.
                idleThreads--;
            }
            allHaveThreads = startThreads(coreSize);
            shortage = allHaveThreads ? NOTHING : shortage();
            if (!allHaveThreads && !mayWait) {
                waiting.removeLast();
            }
        } finally {
            lock.unlock();
        }
        report(shortage);
        return allHaveThreads;
    }

    /**
     * Adds threads if tasks are waiting, and few or none have started since the last call.
     *
     * @return the delay until the next call, in nanoseconds; 0 if no task lacks a thread
     */
    public long relieve() {
        boolean allHaveThreads;
        int shortage;
        lock.lock();
        try {
            long progress = startedTasks - startedAtLastRelieve;
            startedAtLastRelieve = startedTasks;
            int more = 0;
            if (progress == 0) {
                more = Math.max(1, threads); // All threads seem blocked, so double the pool.
            } else if (waiting.size() / progress > MAX_DRAIN_INTERVALS) {
                more = coreSize;
            }
            allHaveThreads = startThreads(Math.min(maxSize, threads + more));
            shortage = allHaveThreads ? NOTHING : shortage();
        } finally {
            lock.unlock();
        }
        report(shortage);
        if (allHaveThreads) {
            return 0;
        }
        return refused ? AFTER_REFUSAL_NANOS : MAX_WAIT_NANOS;
    }

    /**
     * Starts a thread for each waiting task, up to the given pool size. Returns whether every waiting task now has a
     * thread.
     */
    private boolean startThreads(int upTo) {
        while (waiting.size() > idleThreads && threads < upTo) {
            if (!start()) {
                return false;
            }
        }
        return waiting.size() <= idleThreads;
    }

    private boolean start() {
        try {
            Thread thread = Daemons.create(name + ++created, worker);
            thread.setContextClassLoader(ClassLoader.getSystemClassLoader());
            thread.start();
        } catch (OutOfMemoryError noneLeft) {
            refused = true;
            return false;
        }
        refused = false;
        threads++;
        idleThreads++;
        return true;
    }

    /** Returns the number of threads if exhaustion is to be reported now, and otherwise {@link #NOTHING}. */
    private int shortage() {
        long now = System.nanoTime();
        boolean canGrow = threads < maxSize && !refused;
        if (canGrow || now - reportedNanos < REPORT_GAP_NANOS) {
            return NOTHING;
        }
        reportedNanos = now;
        return threads;
    }

    /**
     * Reports a shortage of threads, if there is one. Called without the lock, because the listener may run application
     * code.
     */
    private void report(int shortage) {
        try {
            if (shortage != NOTHING) {
                exhausted.accept(shortage);
            }
        } catch (OutOfMemoryError unreported) {
            // The task is queued, so its owner must not take it for rejected.
        }
    }

    private void work() {
        while (runNext()) {
            releasing.run();
        }
    }

    /**
     * Waits for the next task and runs it. This is a separate method, so that no stack frame keeps the previous task,
     * and everything it references, reachable while the thread waits.
     */
    private boolean runNext() {
        Runnable task = next();
        if (task == null) {
            return false;
        }
        try {
            task.run();
        } catch (Throwable lost) {
            // The task's exception is discarded, as documented, and the thread continues.
        }
        return true;
    }

    /** Counts this thread as free again, after a task. */
    private void release() {
        lock.lock();
        idleThreads++;
        lock.unlock();
    }

    /** Waits for a task. Returns null after the idle time, when the thread must end. */
    private @Nullable Runnable next() {
        long left = IDLE_NANOS;
        lock.lock();
        try {
            while (waiting.isEmpty()) {
                if (left <= 0) {
                    idleThreads--;
                    threads--;
                    return null;
                }
                left = await(left);
            }
            idleThreads--;
            startedTasks++;
            return waiting.removeFirst();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Waits for a task, and returns the idle time that is left. That is 0 during a {@linkplain SystemTime#pause pause}
     * of the runtime, so that idle threads end; the wait is kept short enough to notice one.
     */
    private long await(long nanos) {
        try {
            long wait = SystemTime.idleWait(nanos);
            long left = nanos - wait + arrival.awaitNanos(wait);
            return SystemTime.isPaused() ? 0 : left;
        } catch (InterruptedException leftBehind) {
            // Ignore the interrupt, which is left over from a finished task that interrupted its own thread.
            return nanos;
        }
    }
}
