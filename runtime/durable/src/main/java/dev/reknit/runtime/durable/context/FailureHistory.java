package dev.reknit.runtime.durable.context;

import dev.reknit.Durability;
import dev.reknit.runtime.durable.CheckpointHeader;
import dev.reknit.runtime.journal.RecordType;
import dev.reknit.runtime.journal.records.JournalRecord;
import dev.reknit.runtime.store.RecordReader;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.time.Clock;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;

/**
 * Counts the runs of the application that ended without a clean shutdown. The count is read from the journal, or from
 * checkpoints if the journal has been pruned. Thread-safe once the store is open.
 */
public final class FailureHistory implements RecordReader {
    /** Without any history, one failure a day is assumed. */
    private static final double ASSUMED_MILLIS = TimeUnit.DAYS.toMillis(1);

    private long failures;
    private long millisBefore;
    private boolean running;

    /** The journal position up to which {@link #running} is known. */
    private long knownAt;

    private final Clock clock;
    private long startNanos;

    FailureHistory(Clock clock) {
        this.clock = clock;
        this.startNanos = clock.nanoTime();
    }

    @Override
    public void read(long position, int type, ByteBuffer data) {
        if (type == RecordType.RUN && JournalRecord.read(position, type, data) instanceof JournalRecord.Run run) {
            note(position, run.isStart());
            take(run.failures(), run.runMillis());
        }
    }

    /**
     * Adds the history of earlier runs from a checkpoint's header, since the journal before that checkpoint may have
     * been pruned.
     */
    public void take(CheckpointHeader header, long position) {
        note(position, !header.clean());
        take(header.failures(), header.runMillis());
    }

    private void note(long position, boolean goesOn) {
        if (position >= knownAt) {
            knownAt = position;
            running = goesOn;
        }
    }

    private void take(long knownFailures, long knownMillis) {
        failures = Math.max(failures, knownFailures);
        millisBefore = Math.max(millisBefore, knownMillis);
    }

    /** Records the start of this run. */
    public void begin(Store store) {
        if (running) {
            failures++;
        }
        startNanos = clock.nanoTime();
        append(store, true, Durability.SYNC);
    }

    /** Records again that this run is in progress, because the log is about to be pruned. */
    public void carry(Store store) {
        append(store, true, Durability.SYNC);
    }

    /** Records the clean shutdown of this run. */
    public void end(Store store, Durability durability) {
        append(store, false, durability);
    }

    private void append(Store store, boolean goesOn, Durability durability) {
        long unused = store.append(
                RecordType.RUN,
                to -> {
                    to.put((byte) (goesOn ? 1 : 0));
                    to.putLong(failures);
                    to.putLong(millis());
                },
                durability);
    }

    public long failures() {
        return failures;
    }

    /** Returns the total duration of all runs, including this one so far. */
    public long millis() {
        return millisBefore + TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - startNanos);
    }

    /** Returns the mean time between failures, in nanoseconds. */
    public double meanNanosBetweenFailures() {
        return YoungDaly.meanTimeBetweenFailures(millis(), failures, ASSUMED_MILLIS) * TimeUnit.MILLISECONDS.toNanos(1);
    }
}
