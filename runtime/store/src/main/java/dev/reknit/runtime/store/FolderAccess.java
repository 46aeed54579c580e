package dev.reknit.runtime.store;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.jspecify.annotations.Nullable;

/**
 * {@link DirectAccess} to the files of a folder: reads single records of the log's segments and of snapshots.
 * Thread-safe.
 *
 * <p>A <em>position</em> is the number of a record, and an <em>offset</em> counts the bytes in its file. Each file has
 * a {@link CursorPool}. A reader takes a {@link RecordCursor} from it and gives that back, so that a limited number of
 * files stay open between reads. The pool of a segment also has its {@link SegmentOffsets}, which lead from a position
 * to an offset close to the record. The log reports each segment that it adds, replaces or deletes.
 */
final class FolderAccess implements DirectAccess {
    private static final int MAX_IDLE_FILES = 64;
    private static final int SNAPSHOT_READ_BYTES = 3 << 10;
    private static final int MAX_READ_AHEAD = 64 << 10;

    /** A position after all records, whose offset is the size of the segment. */
    private static final long END_OF_SEGMENT = Long.MAX_VALUE;

    private final Folder folder;
    private final StoreEncryption secrets;
    /** The segments, by their first positions. */
    private final NavigableMap<Long, CursorPool> segments = new ConcurrentSkipListMap<>();

    private final Map<Long, CursorPool> snapshots = new ConcurrentHashMap<>();
    /** The ranges of lost records, from the first position of each to its last. */
    private final NavigableMap<Long, Long> lost = new ConcurrentSkipListMap<>();

    /** The number of idle cursors in all pools. Each keeps a file open. */
    private final AtomicInteger idleFiles = new AtomicInteger();

    /**
     * Prevents a reader from using the old offsets of a segment with the new file by which an erasure has replaced the
     * segment.
     */
    private final ReadWriteLock replacing = new ReentrantReadWriteLock();

    private volatile boolean keepsFilesOpen = true;
    private volatile Runnable newSegmentListener = () -> {};

    FolderAccess(Folder folder, StoreEncryption secrets) {
        this.folder = folder;
        this.secrets = secrets;
    }

    // ---- changes of the files

    /** Adds a segment. If no offsets are given, the first reader of the segment scans it to find them. */
    void addSegment(long first, @Nullable SegmentOffsets offsets) {
        CursorPool added = new CursorPool(FileHeader.Kind.SEGMENT, first, offsets);
        Map.Entry<Long, CursorPool> floor = segments.floorEntry(first);
        if (floor != null) {
            // A segment with the same first position is replaced, and passes on its start. Otherwise the new segment
            // starts at the end of the previous one.
            added.bytesBefore = floor.getKey() == first
                    ? floor.getValue().bytesBefore
                    : floor.getValue().bytesUpTo(END_OF_SEGMENT);
        }
        close(segments.put(first, added));
        if (offsets != null) {
            noteLost(offsets);
        }
    }

    void noteLost(SegmentOffsets offsets) {
        lost.putAll(offsets.lost());
    }

    void segmentBegun(long first, SegmentOffsets offsets) {
        addSegment(first, offsets);
        newSegmentListener.run();
    }

    @Override
    public void onNewSegment(Runnable newListener) {
        newSegmentListener = newListener;
    }

    /** Deletes a segment, after closing its files. */
    void deleteSegment(long first) throws IOException {
        closeCursors(first);
        folder.delete(Segments.name(first));
        close(segments.remove(first));
    }

    /** Runs an action that may replace the file of a segment. */
    void replaceSegment(long first, IoThread.Action action) throws IOException {
        replacing.writeLock().lock();
        try {
            closeCursors(first);
            action.run();
            addSegment(
                    first,
                    SegmentScan.of(folder, first, 0, RecordSelection.NOTHING).offsets());
        } finally {
            replacing.writeLock().unlock();
        }
    }

    /** Closes the cursors of a segment and forgets its offsets, by replacing its pool. */
    private void closeCursors(long first) {
        addSegment(first, /* offsets= */ null);
    }

    void closeSnapshot(Snapshot snapshot) {
        close(snapshots.remove(snapshot.number()));
    }

    /** Closes all files. From now on, each read opens and closes its own. */
    void close() {
        keepsFilesOpen = false;
        segments.values().forEach(CursorPool::close);
        snapshots.values().forEach(CursorPool::close);
    }

    private static void close(@Nullable CursorPool pool) {
        if (pool != null) {
            pool.close();
        }
    }

    // ---- reading the log

    @Override
    public LogRanges log() {
        return new Ranges(/* bufferBytesLeft= */ 0);
    }

    @Override
    public LogRanges bufferedLog(long maxBytes) {
        return new Ranges(maxBytes);
    }

    @Override
    public NavigableMap<Long, Long> lostRecords() {
        return Collections.unmodifiableNavigableMap(lost);
    }

    @Override
    public long logBytesFrom(long position) {
        Map.Entry<Long, CursorPool> from =
                Objects.requireNonNullElse(segments.floorEntry(position), segments.firstEntry());
        return segments.lastEntry().getValue().bytesUpTo(END_OF_SEGMENT)
                - from.getValue().bytesUpTo(position);
    }

    /** Returns the first position of the segment that has a position; 0 if it is pruned. */
    long segmentOf(long position) {
        return Objects.requireNonNullElse(segments.floorKey(position), 0L);
    }

    /**
     * Reads ranges of the log. Whole segments are kept in memory while they fit a limit of bytes. With a limit of 0 it
     * has no state that changes, and is thread-safe.
     */
    private final class Ranges implements LogRanges {
        /** The closed cursors that still have a whole segment buffered in memory. */
        private final Map<CursorPool, RecordCursor> buffered = new HashMap<>();

        private long bufferBytesLeft;

        Ranges(long bufferBytesLeft) {
            this.bufferBytesLeft = bufferBytesLeft;
        }

        @Override
        public void read(long from, long to, RecordReader reader) {
            try {
                for (long next = from; next <= to; ) {
                    next = readSegment(next, to, reader);
                }
            } catch (IOException e) {
                throw StoreException.on("Cannot read the log in " + folder, e);
            }
        }

        /** Returns the position after the last one that was read. */
        private long readSegment(long from, long to, RecordReader reader) throws IOException {
            CursorPool pool;
            SegmentOffsets offsets;
            RecordCursor cursor;
            replacing.readLock().lock();
            try {
                Map.Entry<Long, CursorPool> found = segments.floorEntry(from);
                if (found == null) {
                    throw new IllegalArgumentException("position " + from + " was pruned from the log");
                }
                pool = found.getValue();
                offsets = pool.offsets();
                cursor = takeCursor(pool, /* segmentBytes= */ offsets.ceiling(END_OF_SEGMENT));
            } finally {
                replacing.readLock().unlock();
            }
            try {
                Long following = segments.higherKey(pool.number);
                long last = following == null ? to : Math.min(to, following - 1);
                readRange(cursor, offsets, from, last, reader);
                return last + 1;
            } finally {
                if (!buffered.containsKey(pool)) {
                    pool.giveBack(cursor);
                }
            }
        }

        /** Takes a cursor for a segment, and loads the whole segment into its buffer if the limit permits. */
        private RecordCursor takeCursor(CursorPool pool, int segmentBytes) throws IOException {
            RecordCursor known = buffered.get(pool);
            if (known != null) {
                return known;
            }
            RecordCursor cursor = pool.take();
            if (segmentBytes <= bufferBytesLeft) {
                try {
                    int _ = cursor.load(0, segmentBytes, segmentBytes);
                } finally {
                    cursor.close(); // This closes only the file. The cursor then reads from its buffer.
                }
                bufferBytesLeft -= segmentBytes;
                buffered.put(pool, cursor);
            }
            return cursor;
        }
    }

    /** Passes the records from position {@code from} to position {@code last} of one segment to a reader. */
    private static void readRange(
            RecordCursor cursor, SegmentOffsets offsets, long from, long last, RecordReader reader) throws IOException {
        long offset = offsets.floor(from);
        long end = offsets.ceiling(last);
        for (long next = from; next <= last; ) {
            // The offsets are sparse, so the first records may precede the range.
            int at = cursor.require(offset, Math.min(end, offset + MAX_READ_AHEAD));
            if (cursor.sequence(at) > next) {
                throw cursor.damaged(offset, "record " + next + " is missing");
            }
            offset += cursor.size(at);
            if (cursor.sequence(at) == next) {
                next++;
                cursor.pass(at, reader);
            }
        }
    }

    // ---- reading snapshots

    @Override
    public long readSnapshot(Snapshot snapshot, long offset, RecordReader reader) {
        return withCursor(snapshot, cursor -> {
            int at = cursor.require(offset, offset + SNAPSHOT_READ_BYTES);
            cursor.pass(at, reader);
            return offset + cursor.size(at);
        });
    }

    @Override
    public long findRecord(Snapshot snapshot, long from) {
        return withCursor(snapshot, cursor -> {
            // Records begin at multiples of 8 bytes.
            for (long offset = Math.max(FileHeader.BYTES, (from + 7) & -8); offset < snapshot.bytes(); offset += 8) {
                if (cursor.find(offset, offset + SNAPSHOT_READ_BYTES) >= 0) {
                    return offset;
                }
            }
            return -1;
        });
    }

    private interface CursorAction {
        long offset(RecordCursor cursor) throws IOException;
    }

    private long withCursor(Snapshot snapshot, CursorAction action) {
        CursorPool pool = snapshots.computeIfAbsent(
                snapshot.number(), number -> new CursorPool(FileHeader.Kind.SNAPSHOT, number, null));
        try {
            RecordCursor cursor = pool.take();
            try {
                return action.offset(cursor);
            } finally {
                pool.giveBack(cursor);
            }
        } catch (IOException e) {
            throw StoreException.on("Cannot read " + snapshot.file() + " in " + folder, e);
        }
    }

    @Override
    public boolean hasCurrentKey(Snapshot snapshot) {
        if (!secrets.encrypt()) {
            return true;
        }
        try (DataFile file = folder.open(snapshot.file())) {
            FileHeader header = FileHeader.read(file, FileHeader.Kind.SNAPSHOT, snapshot.number());
            return header == null || header.key().equals(secrets.currentId());
        } catch (IOException e) {
            throw StoreException.on("Cannot read " + snapshot.file() + " in " + folder, e);
        }
    }

    @Override
    public String toString() {
        return folder.toString();
    }

    /** The idle cursors of one segment or snapshot. For a segment, it also has the offsets of the records. */
    private final class CursorPool {
        private final FileHeader.Kind kind;
        /** The first position of the segment, or the number of the snapshot. */
        private final long number;

        private final Deque<RecordCursor> idle = new ArrayDeque<>(2);
        private volatile @Nullable SegmentOffsets offsets;
        private boolean closed;

        /** For a segment, the total size of all earlier segments, counted since the store was opened. */
        private long bytesBefore;

        CursorPool(FileHeader.Kind kind, long number, @Nullable SegmentOffsets offsets) {
            this.kind = kind;
            this.number = number;
            this.offsets = offsets;
        }

        synchronized SegmentOffsets offsets() throws IOException {
            if (offsets == null) {
                offsets = SegmentScan.of(folder, number, 0, RecordSelection.NOTHING)
                        .offsets();
            }
            return offsets;
        }

        /**
         * Returns the approximate size of the log up to a position. Performs no I/O, since the log's writer calls it.
         */
        long bytesUpTo(long position) {
            SegmentOffsets known = offsets;
            return bytesBefore + (known == null ? 0 : known.floor(position));
        }

        RecordCursor take() throws IOException {
            synchronized (this) {
                if (!idle.isEmpty()) {
                    idleFiles.decrementAndGet();
                    return idle.pop();
                }
            }
            return RecordCursor.open(folder, kind, number, secrets);
        }

        synchronized void giveBack(RecordCursor cursor) {
            // Half of the limit is reserved for each file's first idle cursor, so a few busy files cannot take it all.
            int limit = idle.isEmpty() ? MAX_IDLE_FILES : MAX_IDLE_FILES / 2;
            if (closed || !keepsFilesOpen || idleFiles.get() >= limit) {
                cursor.close();
            } else {
                cursor.reset();
                idleFiles.incrementAndGet();
                idle.push(cursor);
            }
        }

        synchronized void close() {
            closed = true;
            idleFiles.addAndGet(-idle.size());
            idle.forEach(RecordCursor::close);
            idle.clear();
        }
    }
}
