package dev.reknit.runtime.time;

import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A timer that leaves the system scheduler while that is {@linkplain SystemTime#pause paused}, so that the scheduler's
 * thread can end. It keeps its due time. Thread-safe: the class's monitor guards all state.
 */
final class PausableTimer implements Runnable, Scheduler.Cancellable {
    private static final Set<PausableTimer> PENDING = new HashSet<>();

    private final long startNanos = System.nanoTime();
    private final long delayNanos;
    private final Runnable task;
    private Scheduler.@Nullable Cancellable scheduled;

    private PausableTimer(long delayNanos, Runnable task) {
        this.delayNanos = delayNanos;
        this.task = task;
    }

    static synchronized Scheduler.Cancellable start(long delayNanos, Runnable task) {
        PausableTimer timer = new PausableTimer(delayNanos, task);
        PENDING.add(timer);
        timer.setRunning(!SystemTime.isPaused());
        return timer;
    }

    /** Applies a change of {@link SystemTime#isPaused} to all timers. */
    static synchronized void update() {
        PENDING.forEach(each -> each.setRunning(!SystemTime.isPaused()));
    }

    private void setRunning(boolean runs) {
        assert Thread.holdsLock(PausableTimer.class);
        if (runs && scheduled == null) {
            // With a delay of 0, the scheduler might call the application's listeners under the lock.
            scheduled = SystemTime.INSTANCE.schedule(Math.max(1, delayNanos - (System.nanoTime() - startNanos)), this);
        } else if (!runs && scheduled != null) {
            scheduled.cancel();
            scheduled = null;
        }
    }

    @Override
    public void run() {
        synchronized (PausableTimer.class) {
            if (scheduled == null || !PENDING.remove(this)) {
                return;
            }
        }
        task.run();
    }

    @Override
    public void cancel() {
        synchronized (PausableTimer.class) {
            setRunning(false);
            PENDING.remove(this);
        }
    }
}
