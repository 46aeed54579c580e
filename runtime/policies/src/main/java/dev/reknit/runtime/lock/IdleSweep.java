package dev.reknit.runtime.lock;

import dev.reknit.runtime.time.Daemons;
import dev.reknit.runtime.time.Scheduler.Cancellable;
import dev.reknit.runtime.time.SystemTime;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Schedules the deletion of idle lock names in the background, only as long as locks are in use. Thread-safe.
 *
 * @hidden Internal; not part of the API.
 */
public final class IdleSweep implements AutoCloseable {
    /** A name that has not been acquired for this many milliseconds may be deleted. */
    public static final long IDLE_MILLIS = 30_000;

    private static final long PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(2 * IDLE_MILLIS);

    private final Task task;
    private @Nullable Cancellable next;
    // The first sweep runs early, so that short-lived processes also sweep.
    private long delayNanos = TimeUnit.SECONDS.toNanos(1);
    private boolean released;
    private boolean closed;

    /** Deletes the idle names. */
    @FunctionalInterface
    public interface Task {
        /** Performs one sweep. */
        void run() throws IOException;
    }

    /** Creates a sweep that is not scheduled yet. */
    public IdleSweep(Task task) {
        this.task = task;
    }

    /** Ensures that a sweep runs after a name that was just released has become idle. */
    public synchronized void nameReleased() {
        released = true;
        if (next == null) {
            schedule();
        }
    }

    private void schedule() {
        next = closed ? null : Daemons.schedule(SystemTime.INSTANCE, delayNanos, this::sweep);
        delayNanos = PERIOD_NANOS;
    }

    private void sweep() {
        try {
            task.run();
        } catch (IOException | RuntimeException unavailable) {
            // The failure is ignored: idle names only take space, and the next release schedules another sweep.
        }
        synchronized (this) {
            next = null;
            if (released) {
                released = false;
                schedule();
            }
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        if (next != null) {
            next.cancel();
        }
    }
}
