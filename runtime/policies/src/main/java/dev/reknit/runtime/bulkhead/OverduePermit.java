package dev.reknit.runtime.bulkhead;

import dev.reknit.runtime.internal.BackgroundTask;
import dev.reknit.runtime.time.Scheduler;
import dev.reknit.runtime.time.Scheduler.Cancellable;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Releases the permit of an asynchronous attempt that is still running a grace period after the deadline of an
 * enclosing call. The enclosing timeout may not reach the attempt, because cancelling a derived stage does not cancel
 * its source. The attempt itself continues. Thread-safe.
 */
final class OverduePermit implements BackgroundTask {
    private final AtomicBoolean decided = new AtomicBoolean();
    private final Runnable release;
    private Cancellable timer = () -> {};

    private OverduePermit(Runnable release) {
        this.release = release;
    }

    /** Schedules the release of a permit. */
    static OverduePermit after(long nanos, Scheduler scheduler, Runnable release) {
        OverduePermit permit = new OverduePermit(release);
        permit.timer = scheduler.schedule(nanos, permit);
        return permit;
    }

    /** Cancels the release, because the attempt has ended. Returns false if the permit was already released. */
    boolean cancel() {
        timer.cancel();
        return decided.compareAndSet(false, true);
    }

    @Override
    public void run() {
        if (decided.compareAndSet(false, true)) {
            release.run();
        }
    }

    @Override
    public void discard() {
        // The permit belongs to the environment of the test, and ends with that environment.
    }
}
