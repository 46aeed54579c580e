package dev.reknit.testkit;

import dev.reknit.runtime.internal.BackgroundTask;
import dev.reknit.runtime.time.Clock;
import dev.reknit.runtime.time.Scheduler;
import dev.reknit.runtime.time.Simulation;
import dev.reknit.testkit.WorkerTurns.Move;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Simulated time that the test controls. It is the clock and the scheduler of a {@link dev.reknit.runtime.Environment}.
 *
 * <pre>{@code
 * VirtualTime time = VirtualTime.autoAdvancing();
 * Environment environment = new Environment(time, time, null);
 * byte[] page = environment.call(() -> mirror.fetch("index"));   // retries twice, 100 ms apart
 * assertThat(time.now()).isEqualTo(Duration.ofMillis(200));      // and took no time at all
 * }</pre>
 *
 * <p>Time is advanced by {@link #advance}, {@link #advanceToNext} and {@link #await}, and in
 * {@linkplain #autoAdvancing() auto-advancing} mode also by any thread that sleeps. The advancing thread runs each task
 * that falls due, at the task's scheduled time; tasks due at the same time run in scheduling order. {@link #schedule}
 * never runs a task itself: even a task that is due immediately waits for the next advance, which may be by
 * {@link Duration#ZERO}.
 *
 * <p>In auto-advancing mode, Reknit's worker threads and their callers take turns: the time moves only while all of them
 * wait, and the sleep that ends first moves it. A thread that stays blocked on something else, such as a latch,
 * counts as waiting after a moment of real time, and one that computes or reads a socket after five seconds.
 *
 * <p>The runs of workflows take part: the time stops whenever a run is due, and moves on once every run waits or has
 * ended. A run in the background never moves the time itself. A step that stays blocked on something other than this
 * clock for five seconds of real time is left behind.
 *
 * <p>Thread-safe. If threads of the test advance time at once, the order of tasks is not deterministic; use
 * {@linkplain #manual() manual} time for such tests.
 */
public final class VirtualTime implements Clock, Scheduler {
    /**
     * The initial clock value. It is close to overflow, so that code fails if it compares times in a way that
     * {@link System#nanoTime()} forbids.
     */
    private static final long ORIGIN = Long.MAX_VALUE - TimeUnit.SECONDS.toNanos(10);

    private static final long POLL_MILLIS = 50;

    private final boolean autoAdvance;

    /** Guards all fields below. Threads that wait for time or for an event wait on this lock. */
    private final Object lock = new Object();

    private final PriorityQueue<Task> tasks =
            new PriorityQueue<>(Comparator.comparingLong(Task::dueNanos).thenComparingLong(Task::number));
    private final List<Throwable> failures = new ArrayList<>();

    private final WorkerTurns workers = new WorkerTurns();
    private final BackgroundWork background = new BackgroundWork(this, lock, workers);

    /** The virtual time elapsed since creation. */
    private long nowNanos;

    private long scheduled;
    private int sleepers;

    /** How deeply this thread is nested in advances of time: a task may sleep, and so advance time itself. */
    private final ThreadLocal<Integer> moving = ThreadLocal.withInitial(() -> 0);

    private record Task(long dueNanos, long number, Runnable work) {}

    private VirtualTime(boolean autoAdvance) {
        this.autoAdvance = autoAdvance;
    }

    /** Creates virtual time in which a sleep advances the clock and returns at once. */
    public static VirtualTime autoAdvancing() {
        return new VirtualTime(true);
    }

    /**
     * Creates virtual time in which a sleep blocks until another thread advances the clock. A task that sleeps on the
     * advancing thread advances the clock itself.
     */
    public static VirtualTime manual() {
        return new VirtualTime(false);
    }

    /** Returns the virtual time elapsed since creation. */
    public Duration now() {
        synchronized (lock) {
            return Duration.ofNanos(nowNanos);
        }
    }

    /** Returns the start of the year 2000 plus the elapsed time. */
    @Override
    public Instant instant() {
        return Instant.parse("2000-01-01T00:00:00Z").plus(now());
    }

    @Override
    public long nanoTime() {
        synchronized (lock) {
            return ORIGIN + nowNanos;
        }
    }

    @Override
    public void sleep(long nanos) throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        long due = dueAfter(nanos);
        if (background.isInBackground()) {
            background.await(nanos, () -> false);
        } else if (isMovedBySleepers()) {
            moveTo(due, nanos < TimeUnit.DAYS.toNanos(Hanging.LONGEST_DAYS) ? Move.SLEEP : Move.HANG);
        } else {
            waitUntil(due);
        }
    }

    /**
     * Waits for at most the given time. If time is auto-advancing, advances it to the next task or to the end of the
     * wait, whichever comes first.
     */
    @Override
    public void park(long nanos) {
        if (nanos <= 0) {
            return;
        }
        if (background.isInBackground()) {
            background.park(() -> parkUntil(nanos));
        } else if (isMovedBySleepers()) {
            // A running worker may be about to end the wait, and so may a sleeping one when it wakes.
            long due = Math.min(dueAfter(workers.isAnyRunning() ? 0 : nanos), workers.nextWakeUp());
            runTasksUpTo(Math.min(due, nextTask()), Thread.currentThread().isInterrupted() ? Move.ADVANCE : Move.PARK);
        } else {
            parkUntil(nanos);
        }
    }

    @Override
    public Optional<Simulation> simulation() {
        return Optional.of(background);
    }

    @Override
    public Cancellable schedule(long nanos, Runnable work) {
        long due = dueAfter(nanos);
        synchronized (lock) {
            Task task = new Task(due, scheduled++, work);
            tasks.add(task);
            lock.notifyAll();
            return () -> cancel(task);
        }
    }

    /**
     * Advances time and runs the tasks that fall due, including tasks that they schedule. Returns when every run of
     * a workflow waits or has ended.
     *
     * @param by 0 or more; 0 runs the tasks that are already due
     * @throws IllegalArgumentException if {@code by} is negative; time does not advance in that case
     */
    public void advance(Duration by) {
        if (by.isNegative()) {
            throw new IllegalArgumentException("time cannot move by " + by + "; allowed: 0 or more");
        }
        advanceTo(dueAfter(by.toNanos()));
    }

    /**
     * Moves time forward to the task or run that is due next, and runs it and all others that are due then.
     *
     * @return false if no task is pending; time has not moved then
     */
    public boolean advanceToNext() {
        long due = settle();
        synchronized (lock) {
            if (due == Long.MAX_VALUE && tasks.isEmpty()) {
                return false;
            }
            due = Math.min(due, nextTask()); // Another thread may have scheduled a task meanwhile.
        }
        advanceTo(due);
        return true;
    }

    /**
     * Advances time from task to task until a stage is complete. While no task is pending, waits for another thread to
     * complete the stage or to schedule a task.
     *
     * @return the result of the stage
     * @throws ExecutionException if the stage failed; the cause is its failure
     * @throws InterruptedException if the thread is interrupted while it waits for other threads; its interrupt flag is
     *     then cleared
     * @throws java.util.concurrent.CancellationException if the stage was cancelled
     */
    public <T extends @Nullable Object> T await(CompletionStage<T> stage)
            throws ExecutionException, InterruptedException {
        var future = stage.toCompletableFuture();
        var _ = future.whenComplete((value, failure) -> wake());
        while (!future.isDone()) {
            settle();
            if (!future.isDone() && !advanceToNext()) {
                synchronized (lock) {
                    if (tasks.isEmpty() && !future.isDone()) {
                        lock.wait(POLL_MILLIS); // A run may become due without a notification.
                    }
                }
            }
        }
        return future.get();
    }

    /** Returns the remaining delay of each pending task, soonest first. */
    public List<Duration> pending() {
        synchronized (lock) {
            return tasks.stream()
                    .map(Task::dueNanos)
                    .sorted()
                    .map(due -> Duration.ofNanos(due - nowNanos))
                    .toList();
        }
    }

    /** Removes the pending tasks that no call waits for, such as probes. */
    void discardBackgroundTasks() {
        List<Task> background;
        synchronized (lock) {
            background = tasks.stream()
                    .filter(each -> each.work() instanceof BackgroundTask)
                    .toList();
            tasks.removeIf(each -> each.work() instanceof BackgroundTask);
        }
        background.forEach(each -> ((BackgroundTask) each.work()).discard());
    }

    /** Returns the number of threads waiting for time to advance. If it is auto-advancing, only runs wait. */
    public int sleepers() {
        synchronized (lock) {
            return sleepers;
        }
    }

    /**
     * Waits, in real time, until a number of threads sleep.
     *
     * @throws InterruptedException if the thread is or becomes interrupted; its flag is then cleared
     */
    public void awaitSleepers(int number) throws InterruptedException {
        synchronized (lock) {
            while (sleepers < number) {
                lock.wait();
            }
        }
    }

    /** Returns the exceptions that scheduled tasks have thrown, in order. They are reported nowhere else. */
    public List<Throwable> failures() {
        synchronized (lock) {
            return List.copyOf(failures);
        }
    }

    @Override
    public String toString() {
        return "VirtualTime[now=" + now() + ", pending=" + pending() + ", sleepers=" + sleepers() + "]";
    }

    /** Returns whether a sleep of this thread moves the time, unless the thread runs work in the background. */
    boolean isMovedBySleepers() {
        return autoAdvance || moving.get() > 0;
    }

    long elapsedNanos() {
        synchronized (lock) {
            return nowNanos;
        }
    }

    /** Returns when the next task is due; {@link Long#MAX_VALUE} if none is pending. */
    long nextTask() {
        synchronized (lock) {
            Task next = tasks.peek();
            return next == null ? Long.MAX_VALUE : next.dueNanos();
        }
    }

    void countSleepers(int more) {
        synchronized (lock) {
            sleepers += more;
            lock.notifyAll();
        }
    }

    long dueAfter(long nanos) {
        synchronized (lock) {
            long due = nowNanos + Math.max(0, nanos);
            return due < 0 ? Long.MAX_VALUE : due;
        }
    }

    boolean isAutoAdvancing() {
        return autoAdvance;
    }

    /** Returns when all other work waits or has ended, with the next time at which work or a task is due. */
    private long settle() {
        workers.skipOtherCallers();
        boolean _ = workers.awaitTurn(elapsedNanos(), Move.ADVANCE);
        return Math.min(background.settle(), workers.nextWakeUp());
    }

    private void advanceTo(long nanos) {
        workers.skipOtherCallers();
        if (!background.hasSources()) {
            runTasksUpTo(nanos, Move.ADVANCE);
            return;
        }
        for (long next = background.settle();
                elapsedNanos() < nanos || (next <= nanos && next != Long.MAX_VALUE);
                next = background.settle()) {
            runTasksUpTo(Math.min(next, nanos), Move.ADVANCE);
        }
    }

    private void runTasksUpTo(long nanos, Move move) {
        try {
            moveTo(nanos, move);
        } catch (InterruptedException impossible) {
            throw new AssertionError(impossible);
        }
    }

    /**
     * Runs the tasks that are due up to a time, and then sets the clock to that time.
     *
     * @throws InterruptedException only if the move is a sleep
     */
    void moveTo(long nanos, Move move) throws InterruptedException {
        moving.set(moving.get() + 1);
        try {
            while (workers.awaitTurn(nanos, move)) {
                Task due = nextUpTo(nanos);
                if (due == null) {
                    return;
                }
                run(due);
                if (move.sleeps() && Thread.currentThread().isInterrupted()) {
                    break;
                }
            }
            if (move.sleeps() && Thread.interrupted()) {
                throw new InterruptedException();
            }
        } finally {
            moving.set(moving.get() - 1);
        }
    }

    private @Nullable Task nextUpTo(long nanos) {
        synchronized (lock) {
            Task next = tasks.peek();
            boolean due = next != null && next.dueNanos() <= nanos;
            nowNanos = Math.max(nowNanos, due ? next.dueNanos() : nanos);
            lock.notifyAll();
            background.wakeUpTo(nowNanos);
            return due ? tasks.remove() : null;
        }
    }

    private void run(Task task) {
        try {
            task.work().run();
        } catch (Throwable failure) {
            synchronized (lock) {
                failures.add(failure);
            }
        }
    }

    private void waitUntil(long nanos) throws InterruptedException {
        synchronized (lock) {
            sleepers++;
            lock.notifyAll();
            try {
                while (nowNanos < nanos) {
                    lock.wait();
                }
            } finally {
                sleepers--;
            }
        }
    }

    private void parkUntil(long nanos) {
        Thread parked = Thread.currentThread();
        Cancellable end = schedule(nanos, () -> LockSupport.unpark(parked));
        synchronized (lock) {
            sleepers++;
            lock.notifyAll();
        }
        LockSupport.park(this);
        synchronized (lock) {
            sleepers--;
        }
        end.cancel();
    }

    private void cancel(Task task) {
        synchronized (lock) {
            tasks.remove(task);
        }
    }

    private void wake() {
        synchronized (lock) {
            lock.notifyAll();
        }
    }
}
