package dev.reknit.runtime.time;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Threads of the runtime's own for code of the application, which may block or never end. They are platform threads on
 * every JVM: a virtual thread that computes, or is pinned, keeps its carrier from all others. They are daemons, and end
 * after a minute without work. Tasks begin in the order of their arrival. Safe for use by several threads.
 *
 * <p>Up to a number of threads, a task that finds none free gets a new one. Beyond that, whoever uses the pool calls
 * {@link #relieve} every now and then while tasks wait, which adds threads if those there are seem to block. So a
 * thousand short tasks at once do not make a thousand threads, and a few that block do not stop the others.
 *
 * @hidden Internal; not part of the API.
 */
public final class WorkerPool {
    /** The system property that limits the threads of a pool. */
    private static final String MAX = "reknit/threads/max";

    /** An alias of {@code reknit/threads/max}. */
    public static final String MOST = "reknit/threads/most";

    private static final int DEFAULT_MOST = 1_000;
    private static final long IDLE_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final long SILENCE_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** How often {@link #relieve} may be called until the tasks that wait will have begun, before that is too slow. */
    private static final int SLOW = 10;

    private static final int NOTHING = -1;

    /** How long tasks may wait for a thread before it is looked whether there are enough. */
    static final long PATIENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    /** How long a machine that had no room for another thread is left alone. */
    private static final long AFTER_REFUSAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final String name;
    private final int ready;
    private final int most;
    private final IntConsumer exhausted;

    private final ReentrantLock lock = new ReentrantLock();

    /** Signalled when a task arrives. The lock guards all fields below. */
    private final Condition arrival = lock.newCondition();

    private final Deque<Runnable> waiting = new ArrayDeque<>();
    private int threads;

    /** How many of the threads will look for a task next. */
    private int free;

    private long created;

    /** How many tasks have begun, and how many had when {@link #relieve} was called last. */
    private long begun;

    private long begunBefore;

    /** Whether the machine had no room for the last thread that was to be started. */
    private volatile boolean refused;

    /** When it was last told that there are no more threads. */
    private long toldNanos = System.nanoTime() - SILENCE_NANOS;

    /**
     * Creates a pool without threads.
     *
     * @param name the threads' names, before their numbers
     * @param ready up to how many threads a task that finds none free gets a new one at once
     * @param most how many threads there may be
     * @param exhausted is told, at most once a minute, that a task finds no thread and no more are to be had, and how
     *     many there are; must not throw
     */
    public WorkerPool(String name, int ready, int most, IntConsumer exhausted) {
        this.name = name;
        this.ready = Math.min(ready, most);
        this.most = most;
        this.exhausted = exhausted;
    }

    /** Returns the configured limit on the threads of a pool, or the default if none above 0 is set. */
    public static int most() {
        int asked = Integer.getInteger(MAX, Integer.getInteger(MOST, DEFAULT_MOST));
        return asked > 0 ? asked : DEFAULT_MOST;
    }

    /**
     * Runs a task as soon as there is a thread for it. What it throws is lost.
     *
     * @return whether there is one now
     */
    public boolean execute(Runnable task) {
        return add(task, true);
    }

    /**
     * Runs a task if there is a thread for it now. What it throws is lost.
     *
     * @return false if there is none; nothing has happened then
     */
    public boolean offer(Runnable task) {
        return add(task, false);
    }

    private boolean add(Runnable task, boolean mayWait) {
        boolean served;
        int shortage;
        lock.lock();
        try {
            waiting.addLast(task);
            arrival.signal();
            served = provide(ready);
            shortage = served ? NOTHING : shortage();
            if (!served && !mayWait) {
                waiting.removeLast();
            }
        } finally {
            lock.unlock();
        }
        tell(shortage);
        return served;
    }

    /**
     * Adds threads if tasks wait and few or none have begun since this was called last.
     *
     * @return when to call it again, in nanoseconds from now; 0 if no task waits for a thread any more
     */
    public long relieve() {
        boolean served;
        int shortage;
        lock.lock();
        try {
            long progress = begun - begunBefore;
            begunBefore = begun;
            int more = progress == 0 ? Math.max(1, threads) : waiting.size() / progress > SLOW ? ready : 0;
            served = provide(Math.min(most, threads + more));
            shortage = served ? NOTHING : shortage();
        } finally {
            lock.unlock();
        }
        tell(shortage);
        return served ? 0 : refused ? AFTER_REFUSAL_NANOS : PATIENCE_NANOS;
    }

    /** Starts threads until there is one for each task that waits; false if that would be too many. */
    private boolean provide(int upTo) {
        while (waiting.size() > free && threads < upTo) {
            if (!start()) {
                return false;
            }
        }
        return waiting.size() <= free;
    }

    private boolean start() {
        Thread thread = Daemons.create(name + ++created, this::work);
        thread.setContextClassLoader(ClassLoader.getSystemClassLoader());
        try {
            thread.start();
        } catch (OutOfMemoryError noneLeft) {
            refused = true;
            return false;
        }
        refused = false;
        threads++;
        free++;
        return true;
    }

    /** How many threads there are, if there are no more to be had and that is to be told; else {@link #NOTHING}. */
    private int shortage() {
        long now = System.nanoTime();
        if (threads < most && !refused || now - toldNanos < SILENCE_NANOS) {
            return NOTHING;
        }
        toldNanos = now;
        return threads;
    }

    /** Not under the lock: who is told may run code of others. */
    private void tell(int shortage) {
        if (shortage != NOTHING) {
            exhausted.accept(shortage);
        }
    }

    private void work() {
        while (runNext()) {
            release();
        }
    }

    /** A method of its own, so that no frame keeps the last task, and all that it refers to, while the thread waits. */
    private boolean runNext() {
        Runnable task = next();
        if (task == null) {
            return false;
        }
        try {
            task.run();
        } catch (Throwable lost) {
            // As the contract says; the thread goes on.
        }
        return true;
    }

    private void release() {
        lock.lock();
        free++;
        lock.unlock();
    }

    /** Waits for a task; null if there was none for so long that the thread is to end. */
    private @Nullable Runnable next() {
        long left = IDLE_NANOS;
        lock.lock();
        try {
            while (waiting.isEmpty()) {
                if (left <= 0) {
                    free--;
                    threads--;
                    return null;
                }
                left = await(left);
            }
            free--;
            begun++;
            return waiting.removeFirst();
        } finally {
            lock.unlock();
        }
    }

    private long await(long nanos) {
        try {
            return arrival.awaitNanos(nanos);
        } catch (InterruptedException leftBehind) {
            // By a task that interrupted its own thread; it has ended.
            return nanos;
        }
    }
}
