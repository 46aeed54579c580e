package dev.reknit.runtime.store;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.lang.ref.SoftReference;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

/**
 * A sparse index from the positions in one segment to their offsets. The fine index takes up to 3 % of the segment's
 * size, and a journal that is retained for backups can be much larger than the heap. So the garbage collector may drop
 * it, and reads then use a coarse one. Thread-safe.
 */
final class SegmentOffsets {
    /** The approximate maximum number of bytes of other records that are read along with one record. */
    private static final int SPAN = 512;

    private static final int COARSE_SPAN = 16 << 10;

    private final long first;

    @GuardedBy("this")
    private final SoftReference<Entries> fine = new SoftReference<>(new Entries(SPAN));

    @GuardedBy("this")
    private final Entries coarse = new Entries(COARSE_SPAN);

    @GuardedBy("this")
    private int recordCount;

    @GuardedBy("this")
    private final NavigableMap<Long, Long> lost = new TreeMap<>();

    @GuardedBy("this")
    private int end = FileHeader.BYTES;

    SegmentOffsets(long first) {
        this.first = first;
    }

    /** Notes the next record by its size in the file. */
    synchronized void add(int bytes) {
        Entries kept = fine.get();
        if (kept != null) {
            kept.add(recordCount, end, bytes);
        }
        coarse.add(recordCount, end, bytes);
        recordCount++;
        end += bytes;
    }

    /** Notes that the record at a position was replaced by a placeholder. */
    synchronized void addLost(long position) {
        Map.Entry<Long, Long> last = lost.lastEntry();
        lost.put(last != null && last.getValue() == position - 1 ? last.getKey() : position, position);
    }

    /** Returns the lost records, as a map from the first position of each range to its last. */
    synchronized Map<Long, Long> lost() {
        return Map.copyOf(lost);
    }

    /** Notes the records from the position of a buffer to its limit, except those that are noted already. */
    synchronized void addNew(ByteBuffer frames) {
        for (int at = frames.position(); at < frames.limit(); at += Frame.size(Frame.length(frames, at))) {
            if (Frame.sequence(frames, at) >= first + recordCount) {
                add(Frame.size(Frame.length(frames, at)));
            }
        }
    }

    /** Returns the offset of a record at or shortly before a position. */
    synchronized int floor(long position) {
        Entries best = best();
        return position - first >= recordCount || best.count == 0 ? end : best.offsets[mark(best, position)];
    }

    /** Returns an offset shortly after the record at a position. */
    synchronized int ceiling(long position) {
        Entries best = best();
        int next = mark(best, position) + 1;
        return next < best.count ? best.offsets[next] : end;
    }

    /** Drops the fine index, as the garbage collector may. */
    synchronized void coarsen() {
        fine.clear();
    }

    @GuardedBy("this")
    private Entries best() {
        return Objects.requireNonNullElse(fine.get(), coarse);
    }

    @GuardedBy("this")
    private int mark(Entries in, long position) {
        int record = (int) Math.max(0, Math.min(recordCount, position - first));
        int found = Arrays.binarySearch(in.records, 0, in.count, record);
        return found >= 0 ? found : -found - 2;
    }

    /** For each entry, the position of its record relative to the segment's first, and its offset. */
    private static final class Entries {
        private final int span;
        int[] records = new int[4];
        int[] offsets = new int[4];
        int count;

        Entries(int span) {
            this.span = span;
        }

        void add(int record, int offset, int bytes) {
            if (count == 0 || offset + bytes - offsets[count - 1] > span) {
                if (count == offsets.length) { // That array grows last, so a lack of heap leaves both usable.
                    records = Arrays.copyOf(records, 2 * count);
                    offsets = Arrays.copyOf(offsets, 2 * count);
                }
                records[count] = record;
                offsets[count++] = offset;
            }
        }
    }
}
