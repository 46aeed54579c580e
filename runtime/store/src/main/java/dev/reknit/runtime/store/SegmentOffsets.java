package dev.reknit.runtime.store;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** A sparse index from the positions in one segment to their offsets. Thread-safe. */
final class SegmentOffsets {
    /** The approximate maximum number of bytes of other records that are read along with one record. */
    private static final int SPAN = 512;

    private final long first;

    /** For each index entry, the position of its record relative to {@code first}; {@code offsets} has its offset. */
    @GuardedBy("this")
    private int[] records = new int[16];

    @GuardedBy("this")
    private int[] offsets = new int[16];

    @GuardedBy("this")
    private int entryCount;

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
        if (entryCount == 0 || end + bytes - offsets[entryCount - 1] > SPAN) {
            if (entryCount == records.length) {
                records = Arrays.copyOf(records, 2 * entryCount);
                offsets = Arrays.copyOf(offsets, 2 * entryCount);
            }
            records[entryCount] = recordCount;
            offsets[entryCount++] = end;
        }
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

    /** Notes the records from the position of a buffer to its limit. */
    synchronized void addAll(ByteBuffer frames) {
        for (int at = frames.position(); at < frames.limit(); at += Frame.size(Frame.length(frames, at))) {
            add(Frame.size(Frame.length(frames, at)));
        }
    }

    /** Returns the offset of a record at or shortly before a position. */
    synchronized int floor(long position) {
        return position - first >= recordCount || entryCount == 0 ? end : offsets[mark(position)];
    }

    /** Returns an offset shortly after the record at a position. */
    synchronized int ceiling(long position) {
        int next = mark(position) + 1;
        return next < entryCount ? offsets[next] : end;
    }

    @GuardedBy("this")
    private int mark(long position) {
        int found =
                Arrays.binarySearch(records, 0, entryCount, (int) Math.max(0, Math.min(recordCount, position - first)));
        return found >= 0 ? found : -found - 2;
    }
}
