package dev.reknit.testkit;

import dev.reknit.runtime.time.Scheduler;
import dev.reknit.runtime.time.Simulation;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the work that runs beside a test, so that {@link VirtualTime} moves only when none of it can continue.
 *
 * <p>The work is settled in rounds. A round wakes every waiting thread, which checks its condition and acknowledges the
 * round, and then polls the sources. The work has settled after a round in which nothing began, progressed or ended.
 * Code may also block on something else than the clock, such as a latch of the test. It is considered to hang after
 * some real time without progress, and no round waits for it then.
 */
final class BackgroundWork implements Simulation {
    private static final long NEVER = Long.MAX_VALUE;
    private static final long MAX_BLOCKED_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long MAX_BUSY_NANOS = TimeUnit.SECONDS.toNanos(60);
    private static final long RECHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long SAMPLE_MILLIS = 10;

    private final VirtualTime time;
    private final WorkerTurns workers;

    /** The lock of the time. It guards the activities and the fields below them. */
    private final Object lock;

    private final List<Source> sources = new CopyOnWriteArrayList<>();
    private final ThreadLocal<@Nullable Activity> current = new ThreadLocal<>();
    private final Set<Activity> activities = new HashSet<>();
    private long round = 1;
    private long changes;

    /** The one waiting thread that moves the time. */
    private @Nullable Thread mover;

    /** The work of one thread. */
    private static final class Activity {
        final boolean inBackground;

        @Nullable
        Thread thread;

        /** When its wait ends. */
        long due = NEVER;

        boolean waits;

        /** The latest round in which it has found that it must continue to wait. */
        long acknowledged;

        /** Whether its thread is settling the other work. */
        boolean moves;

        boolean hangs;
        long blockedNanos;

        Activity(boolean inBackground) {
            this.inBackground = inBackground;
        }
    }

    BackgroundWork(VirtualTime time, Object lock, WorkerTurns workers) {
        this.workers = workers;
        this.time = time;
        this.lock = lock;
    }

    @Override
    public Scheduler.Cancellable add(Source source) {
        sources.add(source);
        return () -> sources.remove(source);
    }

    @Override
    public Runnable inBackground(Runnable task) {
        Activity activity = begin(true);
        return () -> {
            bind(activity);
            try {
                task.run();
            } finally {
                end(activity);
            }
        };
    }

    @Override
    public <T extends @Nullable Object> T inForeground(Supplier<T> work) {
        if (current.get() != null) {
            return work.get();
        }
        Activity activity = bind(begin(false));
        try {
            return work.get();
        } finally {
            end(activity);
        }
    }

    @Override
    public Runnable onWorker(Runnable task, CompletableFuture<?> outcome) {
        return time.isAutoAdvancing() ? workers.add(task, outcome) : task;
    }

    @Override
    public void awaitWorkers(CompletableFuture<?> outcome) {
        workers.await(outcome);
    }

    private Activity begin(boolean inBackground) {
        Activity activity = new Activity(inBackground);
        synchronized (lock) {
            activities.add(activity);
            changes++;
        }
        return activity;
    }

    private Activity bind(Activity activity) {
        current.set(activity);
        synchronized (lock) {
            activity.thread = Thread.currentThread();
        }
        return activity;
    }

    private void end(Activity activity) {
        current.remove();
        synchronized (lock) {
            activities.remove(activity);
            changes++;
            lock.notifyAll();
        }
    }

    @Override
    public void noteProgress() {
        Activity activity = current.get();
        synchronized (lock) {
            changes++;
            if (activity != null) {
                activity.hangs = false;
            }
        }
    }

    /** Returns whether this thread runs a task in the background, and so may not move the time. */
    boolean isInBackground() {
        Activity activity = current.get();
        return activity != null && activity.inBackground;
    }

    @Override
    public boolean hasSources() {
        return !sources.isEmpty();
    }

    @Override
    public boolean await(long nanos, BooleanSupplier condition) throws InterruptedException {
        Activity outer = current.get();
        Activity activity = outer != null ? outer : bind(begin(false));
        long due = time.dueAfter(nanos);
        long began = System.nanoTime();
        BooleanSupplier isLate = () -> !activity.inBackground && System.nanoTime() - began >= nanos;
        boolean mayMove = !activity.inBackground && time.isMovedBySleepers();
        try {
            while (true) {
                Boolean ended = mayMove && becomeMover()
                        ? Boolean.valueOf(move(due, condition, isLate))
                        : block(activity, due, condition, isLate, mayMove);
                if (ended != null) {
                    return ended;
                }
            }
        } finally {
            if (outer == null) {
                end(activity);
            }
        }
    }

    /** Waits for other threads. Returns whether the condition has ended the wait; null if this thread may move the time. */
    private @Nullable Boolean block(
            Activity activity, long due, BooleanSupplier condition, BooleanSupplier isLate, boolean mayMove)
            throws InterruptedException {
        setWaiting(activity, true, due);
        try {
            while (true) {
                long checked = round();
                if (condition.getAsBoolean()) {
                    return true;
                }
                if (Thread.interrupted()) {
                    throw new InterruptedException();
                }
                synchronized (lock) {
                    if (time.elapsedNanos() >= due || isLate.getAsBoolean()) {
                        return false;
                    }
                    if (mayMove && mover == null) {
                        return null;
                    }
                    activity.acknowledged = checked;
                    lock.notifyAll();
                }
                if (checked == round()) { // The condition may have consumed the permit of a later round.
                    LockSupport.parkNanos(this, activity.inBackground ? RECHECK_NANOS : RECHECK_NANOS / 20);
                }
            }
        } finally {
            setWaiting(activity, false, NEVER);
        }
    }

    private long round() {
        synchronized (lock) {
            return round;
        }
    }

    private void setWaiting(Activity activity, boolean waits, long due) {
        synchronized (lock) {
            activity.waits = waits;
            activity.due = due;
            activity.acknowledged = 0;
            activity.hangs = false;
            changes++;
            time.countSleepers(waits ? 1 : -1);
        }
    }

    /**
     * Parks a thread in the background. Its caller checks a condition that this class does not know, so it acknowledges
     * only a round that began before it was last woken.
     */
    void park(Runnable parking) {
        Activity activity = Objects.requireNonNull(current.get());
        synchronized (lock) {
            if (activity.acknowledged != round) {
                activity.acknowledged = round;
                return;
            }
            activity.waits = true;
            activity.hangs = false;
        }
        try {
            parking.run();
        } finally {
            synchronized (lock) {
                activity.waits = false;
                activity.acknowledged = round;
            }
        }
    }

    private boolean becomeMover() {
        synchronized (lock) {
            // A task that the mover runs may wait too.
            mover = mover == null ? Thread.currentThread() : mover;
            return mover == Thread.currentThread();
        }
    }

    /** Moves the time from one due time to the next, and returns whether the condition has ended that. */
    private boolean move(long due, BooleanSupplier condition, BooleanSupplier isLate) throws InterruptedException {
        try {
            while (true) {
                long next = settle();
                if (condition.getAsBoolean()) {
                    return true;
                }
                if (Thread.interrupted()) {
                    throw new InterruptedException();
                }
                if (next < NEVER ? next > due && hasHanging() : due == NEVER || hasHanging()) {
                    // Only real time can end this wait.
                    if (isLate.getAsBoolean()) {
                        return false;
                    }
                    TimeUnit.MILLISECONDS.sleep(SAMPLE_MILLIS);
                } else {
                    time.moveTo(Math.min(next, due), WorkerTurns.Move.SLEEP);
                    if (time.elapsedNanos() >= due) {
                        return false;
                    }
                }
            }
        } finally {
            synchronized (lock) {
                mover = null;
            }
        }
    }

    private boolean hasHanging() {
        synchronized (lock) {
            return activities.stream().anyMatch(each -> each.hangs);
        }
    }

    /** Wakes the threads whose wait has ended. The caller holds the lock. */
    void wakeUpTo(long nanos) {
        for (Activity each : activities) {
            if (each.due <= nanos) {
                LockSupport.unpark(each.thread);
            }
        }
    }

    /** Returns when all work waits, hangs or has ended, with the next time at which work or a scheduled task is due. */
    long settle() {
        Activity own = current.get();
        setMoving(own, true);
        try {
            while (hasSources() || hasActivities()) {
                long before = awaitRound();
                long next = NEVER;
                for (Source each : sources) {
                    next = Math.min(next, time.dueAfter(Math.max(1, each.poll())));
                }
                synchronized (lock) {
                    if (changes == before) {
                        long waits = activities.stream()
                                .mapToLong(each -> each.due)
                                .min()
                                .orElse(NEVER);
                        return Math.min(time.nextTask(), Math.min(next, waits));
                    }
                }
            }
            return time.nextTask();
        } finally {
            setMoving(own, false);
        }
    }

    private boolean hasActivities() {
        synchronized (lock) {
            return !activities.isEmpty();
        }
    }

    private void setMoving(@Nullable Activity activity, boolean moves) {
        synchronized (lock) {
            if (activity != null) {
                activity.moves = moves;
                lock.notifyAll();
            }
        }
    }

    /** Begins a round, and waits until all work has acknowledged it. Returns the number of changes before the round. */
    private long awaitRound() {
        boolean interrupted = Thread.interrupted();
        synchronized (lock) {
            long before = changes;
            long own = ++round;
            activities.stream().filter(each -> each.waits).forEach(each -> LockSupport.unpark(each.thread));
            long seen = -1;
            long lastChange = 0;
            for (List<Activity> busy = busy(own); !busy.isEmpty(); busy = busy(own)) {
                long began = System.nanoTime();
                if (seen != changes) {
                    seen = changes;
                    lastChange = began;
                    busy.forEach(each -> each.blockedNanos = 0);
                }
                try {
                    lock.wait(SAMPLE_MILLIS);
                } catch (InterruptedException interrupt) {
                    interrupted = true;
                }
                if (seen == changes) {
                    sample(busy, System.nanoTime() - began, began - lastChange);
                }
            }
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
            return before;
        }
    }

    private List<Activity> busy(long inRound) {
        return activities.stream()
                .filter(each -> !each.moves && !each.hangs && !(each.waits && each.acknowledged >= inRound))
                .toList();
    }

    private static void sample(List<Activity> busy, long nanos, long sinceChange) {
        for (Activity each : busy) {
            if (each.thread != null && each.thread.getState() != Thread.State.RUNNABLE) {
                each.blockedNanos += nanos;
            }
            each.hangs = each.blockedNanos > MAX_BLOCKED_NANOS || sinceChange > MAX_BUSY_NANOS;
        }
    }
}
