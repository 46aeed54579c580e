package dev.reknit.runtime.store;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The records of a remote journal that have their final bytes and offset in the current segment, but are not durable
 * yet. Both the journal's writer and the transactions of callers write them, as a {@link LogTail}; the first commit
 * makes them durable. No thread waits for another's I/O, so a slow transaction does not hold up the journal.
 *
 * <p>Only the batch that directly follows the staged or durable records can be staged. So callers do not write to the
 * segment while the writer writes a batch without staging it, as it does to begin a segment. Thread-safe.
 */
final class StagedRecords {
    /** The maximum number of staged bytes. It limits the data that concurrent transactions write more than once. */
    private static final int MAX_BYTES = 256 << 10;

    private final Waiters waiters;

    @GuardedBy("this")
    private Segment segment;

    @GuardedBy("this")
    private byte[] bytes = {};

    /** The position of the last record that is staged or durable. */
    @GuardedBy("this")
    private long last;

    StagedRecords(Segment segment, Waiters waiters) {
        this.segment = segment;
        this.waiters = waiters;
        this.last = waiters.safe();
    }

    /** Stages all records of a batch. Returns false if they do not directly follow the last record, or do not fit. */
    synchronized boolean add(Batch batch) {
        if (batch.first() != last + 1 || batch.bytes() > Math.min(segment.room(), MAX_BYTES - bytes.length)) {
            return false;
        }
        batch.beginWriting();
        ByteBuffer records = batch.cut(segment.room());
        segment.reserve(records);
        int before = bytes.length;
        bytes = Arrays.copyOf(bytes, before + records.remaining());
        records.get(bytes, before, bytes.length - before);
        last = batch.written();
        return true;
    }

    /** Returns the staged bytes, or null if nothing is staged. */
    synchronized @Nullable LogTail tail() {
        return bytes.length == 0 ? null : new LogTail(this, segment.name(), segment.end() - bytes.length, bytes, last);
    }

    /**
     * Marks the records of a committed tail as durable, after running {@code ifFirst}. Does nothing if they already
     * are.
     */
    synchronized void committed(LogTail tail, Runnable ifFirst) {
        if (tail.position() > waiters.safe()) {
            ifFirst.run();
            int left = (int) (segment.end() - tail.offset() - tail.bytes().length);
            bytes = Arrays.copyOfRange(bytes, bytes.length - left, bytes.length);
            waiters.durableUpTo(tail.position());
        }
    }

    /** Continues after a batch that the writer has made durable without staging it. */
    synchronized void continueIn(Segment current) {
        segment = current;
        last = waiters.safe();
    }
}
