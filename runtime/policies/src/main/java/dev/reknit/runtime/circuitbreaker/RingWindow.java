package dev.reknit.runtime.circuitbreaker;

import java.util.concurrent.atomic.AtomicIntegerArray;

/**
 * A count-based window of up to about a million outcomes, in a ring with 4 bytes for each outcome. The state word holds
 * the next index, the number of marked outcomes, and the latest outcome. The next thread that records copies the latest
 * outcome into the ring, so one compare-and-set both adds an outcome and removes the outcome that it displaces.
 *
 * <p>An outcome is <i>marked</i> if the call has failed or, in a window of slow calls, was slow.
 *
 * <p>Each entry holds an outcome and its lap around the ring. If another thread has already written a delayed thread's
 * entry, the delayed thread finds an unexpected lap, and leaves the entry alone. Laps are counted modulo 2^21, so only
 * a thread that pauses for exactly that many laps could do harm.
 */
final class RingWindow extends Window {
    static final int MAX_SIZE = (1 << 20) - 1;

    private static final int COUNT_BITS = 20;
    private static final int LAP_MASK = (1 << 21) - 1;

    // The layout of the state word, with widths in bits: not clean 1 | lap 21 | index 20 | marked 20 | full 1 | last 1
    private static final long LAST = 1;
    private static final long FULL = 2;
    private static final int MARKED_SHIFT = 2;
    private static final int INDEX_SHIFT = MARKED_SHIFT + COUNT_BITS;
    private static final int LAP_SHIFT = INDEX_SHIFT + COUNT_BITS;
    private static final long MARKED_MASK = (long) MAX_SIZE << MARKED_SHIFT;

    /** Each entry has the lap in its upper bits and the outcome in the lowest. The initial lap is -1. */
    private final AtomicIntegerArray ring;

    private final int size;

    /** Creates an empty window of at least 2 outcomes. */
    RingWindow(int size) {
        super(NOT_CLEAN);
        this.size = size;
        this.ring = new AtomicIntegerArray(size);
        for (int i = 0; i < size; i++) {
            ring.setPlain(i, LAP_MASK << 1);
        }
    }

    static Window of(int size) {
        return new RingWindow(size);
    }

    @Override
    long record(boolean marked, long now) {
        while (true) {
            long word = word();
            // A non-negative word is clean: the window is full and has no marked outcome, so nothing changes.
            if (!marked && word >= 0) {
                return PackedCounts.of(size, 0);
            }
            writeLast(word);
            // This read is valid if the word is unchanged; otherwise the compare-and-set fails.
            int displaced = (word & FULL) == 0 ? 0 : ring.get(index(word)) & 1;
            long next = next(word, markedCount(word) - displaced + (marked ? 1 : 0), marked);
            if (replace(word, next)) {
                return PackedCounts.of(held(next), markedCount(next));
            }
        }
    }

    private long next(long word, int markedCount, boolean lastIsMarked) {
        int index = index(word) + 1;
        int lap = lap(word);
        long full = word & FULL;
        if (index == size) {
            index = 0;
            lap++;
            full = FULL;
        }
        return (full == 0 || markedCount > 0 ? NOT_CLEAN : 0)
                | (long) (lap & LAP_MASK) << LAP_SHIFT
                | (long) index << INDEX_SHIFT
                | (long) markedCount << MARKED_SHIFT
                | full
                | (lastIsMarked ? LAST : 0);
    }

    /** Copies the latest outcome into the ring, unless another thread has done so. */
    private void writeLast(long word) {
        int index = index(word);
        int at = index == 0 ? size - 1 : index - 1;
        int lap = index == 0 ? (lap(word) - 1) & LAP_MASK : lap(word);
        int found = ring.get(at);
        boolean isOfPreviousLap = (found >>> 1) == ((lap - 1) & LAP_MASK);
        if (isOfPreviousLap) {
            ring.compareAndSet(at, found, lap << 1 | (int) (word & LAST));
        }
    }

    /**
     * Returns the counts as if {@code more} further marked outcomes had been recorded. Exact unless other threads
     * record concurrently. Scans the ring if {@code more} is not 0.
     */
    @Override
    long tally(int more, long now) {
        long word = word();
        if (more == 0) {
            return PackedCounts.of(held(word), markedCount(word));
        }
        writeLast(word);
        int added = Math.min(more, size);
        int total = Math.min(held(word) + added, size);
        int markedCount = added;
        int at = index(word);
        for (int left = total - added; left > 0; left--) {
            at = at == 0 ? size - 1 : at - 1;
            markedCount += ring.get(at) & 1;
        }
        return PackedCounts.of(total, markedCount);
    }

    /** Returns the number of outcomes in the window. */
    private int held(long word) {
        return (word & FULL) == 0 ? index(word) : size;
    }

    private static int markedCount(long word) {
        return (int) ((word & MARKED_MASK) >>> MARKED_SHIFT);
    }

    private static int index(long word) {
        return (int) (word >>> INDEX_SHIFT) & MAX_SIZE;
    }

    private static int lap(long word) {
        return (int) (word >>> LAP_SHIFT) & LAP_MASK;
    }
}
