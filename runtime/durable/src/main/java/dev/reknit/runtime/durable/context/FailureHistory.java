package dev.reknit.runtime.durable.context;

import dev.reknit.Durability;
import dev.reknit.runtime.durable.pack.CheckpointHeader;
import dev.reknit.runtime.journal.records.JournalRecord;
import dev.reknit.runtime.journal.records.RecordType;
import dev.reknit.runtime.store.RecordReader;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.time.Clock;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;

/**
 * Counts the runs of the application that ended without a clean shutdown, and records the start and end of this run.
 * The automatic checkpoint interval depends on the rate of these failures. The count is read from the journal, or from
 * checkpoints if the journal has been pruned. Thread-safe once the store is open.
 */
public final class FailureHistory implements RecordReader {
    /** Without any history, one failure a day is assumed. */
    private static final double ASSUMED_MILLIS = TimeUnit.DAYS.toMillis(1);

    private long failures;
    private long earlierRunsMillis;
    private boolean lastRunUnfinished;

    /** The journal position up to which {@link #lastRunUnfinished} is known. */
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
            noteRunning(position, run.isStart());
            raiseTotals(run.failures(), run.runMillis());
        }
    }

    /**
     * Adds the history of earlier runs from a checkpoint's header, since the journal before that checkpoint may have
     * been pruned.
     */
    public void take(CheckpointHeader header, long position) {
        noteRunning(position, !header.clean());
        raiseTotals(header.failures(), header.runMillis());
    }

    private void noteRunning(long position, boolean isRunning) {
        if (position >= knownAt) {
            knownAt = position;
            lastRunUnfinished = isRunning;
        }
    }

    private void raiseTotals(long knownFailures, long knownMillis) {
        failures = Math.max(failures, knownFailures);
        earlierRunsMillis = Math.max(earlierRunsMillis, knownMillis);
    }

    /** Records the start of this run. */
    public void begin(Store store) {
        if (lastRunUnfinished) {
            failures++;
        }
        startNanos = clock.nanoTime();
        append(store, /* isRunning= */ true, Durability.SYNC);
    }

    /** Records again that this run is in progress, because the journal is about to be pruned. */
    public void carry(Store store) {
        append(store, /* isRunning= */ true, Durability.SYNC);
    }

    /** Records the clean shutdown of this run. */
    public void end(Store store, Durability durability) {
        append(store, /* isRunning= */ false, durability);
    }

    private void append(Store store, boolean isRunning, Durability durability) {
        long _ = store.append(
                RecordType.RUN,
                to -> {
                    to.put((byte) (isRunning ? 1 : 0));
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
        return earlierRunsMillis + TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - startNanos);
    }

    /** Returns the mean time between failures, in nanoseconds. */
    public double meanNanosBetweenFailures() {
        return YoungDaly.meanTimeBetweenFailures(millis(), failures, ASSUMED_MILLIS) * TimeUnit.MILLISECONDS.toNanos(1);
    }
}
