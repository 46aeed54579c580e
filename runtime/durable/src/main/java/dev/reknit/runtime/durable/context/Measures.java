package dev.reknit.runtime.durable.context;

import dev.reknit.runtime.durable.CheckpointStatus;
import dev.reknit.runtime.metrics.StoreMeters;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** What is counted and measured of one durable object. Written with the object's lock held or by the thread that writes checkpoints. */
public final class Measures {
    private final StoreMeters meters;
    private final AtomicLong changes = new AtomicLong();

    /** More of them, counted by who has the lock. */
    private final AtomicLong logged = new AtomicLong();

    private volatile long checkpoints;
    private volatile long failures;
    private volatile long longestPauseNanos;
    private volatile CheckpointStatus.@Nullable Written last;

    /** Those of one object; what all objects of its store have in common is counted in its meters, too. */
    Measures(StoreMeters meters) {
        this.meters = meters;
    }

    public void changed() {
        changes.incrementAndGet();
    }

    /** The same where the log has all that was changed, so that nothing has to pin the object. For whoever has the lock. */
    public void logged() {
        logged.setRelease(logged.getPlain() + 1);
    }

    /** How many calls have changed something since the last checkpoint was taken; begins to count anew. For whoever has the lock. */
    public long takeChanges() {
        return changes.getAndSet(0) + logged.getAndSet(0);
    }

    /** A checkpoint of so many changes was not written, and will be. */
    public void putBack(long unwritten) {
        changes.addAndGet(unwritten);
    }

    /** A checkpoint of so many changes could not be written. */
    public synchronized void failed(long unwritten) {
        putBack(unwritten);
        failures++;
        meters.failed();
    }

    public synchronized void written(CheckpointStatus.Written written) {
        checkpoints++;
        meters.written(written.pauseNanos());
        last = written;
        longestPauseNanos = Math.max(longestPauseNanos, written.pauseNanos());
    }

    public long changes() {
        return changes.get() + logged.get();
    }

    public long checkpoints() {
        return checkpoints;
    }

    public long failures() {
        return failures;
    }

    public long longestPauseNanos() {
        return longestPauseNanos;
    }

    public CheckpointStatus.@Nullable Written last() {
        return last;
    }
}
