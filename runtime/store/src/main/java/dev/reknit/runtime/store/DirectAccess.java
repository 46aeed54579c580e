package dev.reknit.runtime.store;

import java.util.Collections;
import java.util.NavigableMap;

/**
 * Reads single records of a store at a cost that does not depend on its size. Thread-safe. The methods throw as
 * {@link Store#read} does.
 *
 * @hidden Internal; not part of the API.
 */
public interface DirectAccess {
    /** Reads ranges of the log. */
    @FunctionalInterface
    interface LogRanges {
        /** Reads the durable records from one position to another, both inclusive. */
        void read(long from, long to, RecordReader reader);
    }

    /** Reads the records of one snapshot. */
    @FunctionalInterface
    interface Records {
        /** Reads the record at an offset, and returns the offset of the next record. */
        long read(long offset, RecordReader reader);
    }

    /** The output that a store with direct access passes to the writer of a snapshot. */
    interface Output extends SnapshotOutput {
        /** Returns the offset of the next record. */
        long offset();

        /**
         * Returns a reader of the records that have been added so far, which suits reading them in order. It is valid
         * while the snapshot is being written, and throws as {@link #add} does.
         */
        Records written();
    }

    /** Returns a thread-safe reader of the log. */
    LogRanges log();

    /** Returns a reader for one thread that will read most of the records which are durable now, in any order. */
    LogRanges bufferedLog(long maxBytes);

    /**
     * Returns the ranges of log records that damage has destroyed, as a map from the first position of each range to
     * its last.
     */
    default NavigableMap<Long, Long> lostRecords() {
        return Collections.emptyNavigableMap();
    }

    /** Returns about how many bytes the log has from a position on. */
    long logBytesFrom(long position);

    /** Sets the listener that the log's writer calls when it has begun a new segment. The listener must not block. */
    void onNewSegment(Runnable listener);

    /**
     * Reads one record of a snapshot.
     *
     * @param offset as {@link Output#offset} returned it
     * @return the offset of the next record
     */
    long readSnapshot(Snapshot snapshot, long offset, RecordReader reader);

    /** Returns the offset of the first intact record of a snapshot from an offset on; -1 if there is none. */
    long findRecord(Snapshot snapshot, long from);

    /** Returns whether a snapshot is encrypted with the key that a new snapshot would use. */
    default boolean hasCurrentKey(Snapshot snapshot) {
        return true;
    }
}
