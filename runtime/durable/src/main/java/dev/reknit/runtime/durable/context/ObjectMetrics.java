package dev.reknit.runtime.durable.context;

import dev.reknit.runtime.durable.CheckpointStatus;
import dev.reknit.runtime.metrics.StoreMeters;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** The counters and timings of one durable object. Written under the object's lock, or by the checkpoint writer. */
public final class ObjectMetrics {
    private final StoreMeters meters;
    private final AtomicLong changes = new AtomicLong();

    /**
     * The number of changes that are completely in the journal. Only the holder of the lock writes this counter, so it
     * needs no atomic increment.
     */
    private final AtomicLong logged = new AtomicLong();

    private volatile long checkpoints;
    private volatile long failures;
    private volatile long longestPauseNanos;
    private volatile CheckpointStatus.@Nullable Written last;

    /** Creates the counters of one object. Checkpoints are also counted in the meters of its store. */
    ObjectMetrics(StoreMeters meters) {
        this.meters = meters;
    }

    /** Counts a change that the journal may lack. */
    public void changed() {
        changes.incrementAndGet();
    }

    /**
     * Counts a change that is completely in the journal, so that the object need not be kept reachable for it. The
     * caller holds the lock.
     */
    public void logged() {
        logged.setRelease(logged.getPlain() + 1);
    }

    /** Returns the number of calls with changes since the last checkpoint, and resets it. The caller holds the lock. */
    public long takeChanges() {
        return changes.getAndSet(0) + logged.getAndSet(0);
    }

    /** Adds back the changes of a checkpoint that was postponed. */
    public void putBack(long unwritten) {
        changes.addAndGet(unwritten);
    }

    /** Counts a failed checkpoint, and adds its changes back. */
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
