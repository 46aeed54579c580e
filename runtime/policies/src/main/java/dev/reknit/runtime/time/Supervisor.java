package dev.reknit.runtime.time;

import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Runs a background task again until it returns normally, and reports its failures as {@code BACKGROUND_TASK_FAILED}.
 * That works without free heap, when the task's own handlers fail too.
 *
 * <p>The task must be safe to repeat from any point. A periodic task therefore schedules its next run as its last step,
 * and not in a {@code finally} block, unless it uses {@link Daemons#reschedule}.
 *
 * <p>With a scheduler, {@link #scheduleRepetition} reports a failure and schedules the repetition. Without one, or if
 * scheduling fails for lack of heap, {@link #run} loops, and {@link #attempt} pauses and reports on the same thread.
 */
final class Supervisor implements Runnable, Scheduler.Cancellable {
    /** The pause after a failure. It is ten times as long if the task keeps failing. */
    static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long SILENCE_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** Schedules the repetitions; null if the thread waits for them. */
    private final @Nullable Scheduler scheduler;

    /**
     * Null once nothing is left to run, so that the handle retains nothing: after a cancellation, a successful run on a
     * scheduler, or the scheduler's shutdown.
     */
    private volatile @Nullable Runnable task;

    private volatile Scheduler.@Nullable Cancellable timer;

    /** When a failure was last reported; 0 if none was. */
    private volatile long reportedNanos;

    Supervisor(@Nullable Scheduler scheduler, Runnable task) {
        this.scheduler = scheduler;
        this.task = task;
    }

    /** Schedules the first run. */
    Scheduler.Cancellable start(long nanos) {
        timer = Objects.requireNonNull(scheduler).schedule(nanos, this);
        return this;
    }

    @Override
    public void run() {
        Throwable failure = null;
        do {
            failure = attempt(failure);
        } while (failure != null && !scheduleRepetition(failure));
        // A defect also reaches the scheduler. Virtual time records it, so that the test fails.
        if (failure instanceof RuntimeException defect) {
            throw defect;
        }
        if (failure instanceof Error defect && !(failure instanceof VirtualMachineError)) {
            throw defect;
        }
    }

    /** Runs the task, after a pause if it has failed before. Returns what it has thrown, or null. */
    private @Nullable Throwable attempt(@Nullable Throwable previous) {
        try {
            if (previous != null) {
                LockSupport.parkNanos(pauseNanos());
                boolean _ = Thread.interrupted(); // A stray interrupt would cancel every pause.
                report(previous);
            }
            Runnable own = task;
            if (own != null) {
                own.run();
            }
            if (scheduler != null) {
                task = null;
            }
            return null;
        } catch (Throwable failure) {
            return failure;
        }
    }

    /** Schedules the repetition. Returns false if this thread has to wait for it instead. */
    private boolean scheduleRepetition(Throwable failure) {
        if (scheduler == null) {
            return false;
        }
        try {
            if (task != null) {
                timer = scheduler.schedule(pauseNanos(), this);
            }
        } catch (RuntimeException shutDown) {
            task = null; // Waiting would keep the thread of a scheduler that was shut down, and so the JVM, alive.
        } catch (Throwable unscheduled) {
            return false;
        }
        if (task != null || failure instanceof Error) { // A cancelled task may just have found its component closed.
            report(failure);
        }
        return true;
    }

    private long pauseNanos() {
        return isSilent() ? 10 * PAUSE_NANOS : PAUSE_NANOS;
    }

    /** Returns whether a failure was reported within the last minute, so that further ones are not. */
    private boolean isSilent() {
        return reportedNanos != 0 && System.nanoTime() - reportedNanos < SILENCE_NANOS;
    }

    private void report(Throwable failure) {
        try {
            if (!isSilent()) {
                SystemTime.INSTANCE.reportFailure(failure);
                reportedNanos = System.nanoTime();
            }
        } catch (Throwable unreported) {
            // The task must resume even if there is no heap for the event.
        }
    }

    @Override
    public void cancel() {
        task = null;
        Scheduler.Cancellable pending = timer;
        if (pending != null) {
            pending.cancel();
        }
    }
}
