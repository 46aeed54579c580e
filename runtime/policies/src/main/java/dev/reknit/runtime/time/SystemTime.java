package dev.reknit.runtime.time;

import dev.reknit.runtime.internal.Unloading;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The system clock and scheduler. One daemon thread waits for scheduled tasks and passes them to a {@link WorkerPool},
 * so a blocked task delays no other, and none depends on a pool that the application uses. All threads start on first
 * use, and idle ones end during a {@linkplain #pause pause}.
 *
 * @hidden Internal; not part of the API.
 */
public final class SystemTime implements Clock, Scheduler {
    /** The only instance. */
    public static final SystemTime INSTANCE = new SystemTime();

    /** How long an idle thread may take to notice a pause. */
    private static final long PAUSE_CHECK_NANOS = 1_000_000_000;

    private static volatile boolean paused;

    private volatile @Nullable IntConsumer exhausted;

    private volatile @Nullable Consumer<Throwable> failed;

    /**
     * Whether a <i>growth check</i> is scheduled: a call of {@link WorkerPool#relieve}, which adds threads if tasks are
     * waiting.
     */
    private final AtomicBoolean isGrowthCheckScheduled = new AtomicBoolean();

    private SystemTime() {
        LockSupport.parkNanos(0); // Links the pause of handOver, which would otherwise need heap.
    }

    /** Sets the listener that receives the number of threads when the pool is exhausted and tasks are late. */
    public void onExhausted(IntConsumer listener) {
        exhausted = listener;
    }

    /** Sets the listener for the failures of {@linkplain Supervisor supervised} tasks. */
    public void onFailure(Consumer<Throwable> listener) {
        failed = listener;
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public void sleep(long nanos) throws InterruptedException {
        if (nanos > 0) {
            TimeUnit.NANOSECONDS.sleep(nanos);
        } else if (Thread.interrupted()) {
            throw new InterruptedException();
        }
    }

    @Override
    public Cancellable schedule(long nanos, Runnable task) {
        Future<?> pending;
        if (nanos <= 0) {
            FutureTask<?> now = new FutureTask<>(task, null);
            // If no thread is free, the task is queued, and the pool must check later whether it needs more threads.
            boolean hasThread = Workers.POOL.execute(now);
            if (!hasThread) {
                scheduleGrowthCheck(WorkerPool.MAX_WAIT_NANOS);
            }
            pending = now;
        } else {
            pending = Timer.INSTANCE.schedule(() -> handOver(task), nanos, TimeUnit.NANOSECONDS);
        }
        return () -> pending.cancel(false);
    }

    /**
     * Schedules work that no call waits for, such as a poll. The system scheduler postpones it during a
     * {@linkplain #pause pause}.
     */
    public static Cancellable scheduleUpkeep(Scheduler scheduler, long nanos, Runnable task) {
        return scheduler == INSTANCE && Unloading.IS_POSSIBLE
                ? PausableTimer.start(nanos, task)
                : scheduler.schedule(nanos, task);
    }

    /**
     * Postpones all {@linkplain #scheduleUpkeep upkeep} until {@link #resume}, and lets idle threads end, because they
     * retain the runtime's class loader. Other tasks still run on time.
     */
    public static void pause() {
        setPaused(true);
    }

    /** Ends a pause, because the runtime is in use again. Otherwise costs one volatile read. */
    public static void resume() {
        if (paused) {
            setPaused(false);
        }
    }

    /** Changes the flag, and notifies the timers and the watchdog, whose threads end or resume accordingly. */
    private static synchronized void setPaused(boolean now) {
        paused = now;
        Unloading.setStopped(now);
        PausableTimer.update();
        TimeoutWatchdog.INSTANCE.unpark();
        Timer.INSTANCE.allowCoreThreadTimeOut(now);
    }

    /** Returns whether the scheduler is {@linkplain #pause paused}. */
    public static boolean isPaused() {
        return paused;
    }

    /** Limits the wait of an idle thread, so that it notices a pause. */
    static long idleWait(long nanos) {
        return Unloading.IS_POSSIBLE ? Math.min(nanos, PAUSE_CHECK_NANOS) : nanos;
    }

    /**
     * Passes a due task to the pool, with a growth check if no thread is free. Waits for heap if necessary, since
     * nothing else would run the task.
     */
    private void handOver(Runnable task) {
        boolean isQueued = false;
        while (true) {
            try {
                // If memory ran out after the task was queued, only the growth check is scheduled again.
                if (isQueued || !Workers.POOL.execute(task)) {
                    isQueued = true;
                    scheduleGrowthCheck(WorkerPool.MAX_WAIT_NANOS);
                }
                return;
            } catch (OutOfMemoryError exhausted) {
                LockSupport.parkNanos(Supervisor.PAUSE_NANOS);
            }
        }
    }

    private void scheduleGrowthCheck(long nanos) {
        if (isGrowthCheckScheduled.compareAndSet(false, true)) {
            try {
                Timer.INSTANCE.schedule(Daemons.supervised(this::checkGrowth), nanos, TimeUnit.NANOSECONDS);
            } catch (Error unscheduled) {
                isGrowthCheckScheduled.set(false);
                throw unscheduled;
            }
        }
    }

    private void checkGrowth() {
        isGrowthCheckScheduled.set(false);
        long again = Workers.POOL.relieve();
        if (again > 0) {
            scheduleGrowthCheck(again);
        }
    }

    void reportFailure(Throwable failure) {
        Consumer<Throwable> listener = failed;
        if (listener != null) {
            listener.accept(failure);
        }
    }

    private void reportExhausted(int threads) {
        IntConsumer listener = exhausted;
        if (listener != null) {
            listener.accept(threads);
        }
    }

    /** Holds the pool, so that reading the clock does not create it. */
    private static final class Workers {
        static final WorkerPool POOL = new WorkerPool(
                "reknit-worker-",
                Math.max(2, Runtime.getRuntime().availableProcessors()),
                WorkerPool.maxThreads(),
                INSTANCE::reportExhausted);
    }

    /** Holds the timer thread, so that a program without delays has none. */
    private static final class Timer {
        static final ScheduledThreadPoolExecutor INSTANCE = create();

        private static ScheduledThreadPoolExecutor create() {
            ScheduledThreadPoolExecutor timer =
                    new ScheduledThreadPoolExecutor(1, task -> Daemons.create("reknit-timer", task));
            Daemons.replaceThreads(timer);
            timer.setRemoveOnCancelPolicy(true);
            timer.setKeepAliveTime(PAUSE_CHECK_NANOS, TimeUnit.NANOSECONDS);
            return timer;
        }
    }
}
