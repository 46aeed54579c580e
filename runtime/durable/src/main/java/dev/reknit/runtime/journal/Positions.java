package dev.reknit.runtime.journal;

import java.util.Arrays;

/**
 * A sorted set of journal positions, stored as runs of consecutive positions. Adding a position allocates only if the
 * array must grow. Not thread-safe.
 */
final class Positions {
    private static final int LENGTH_BITS = 12;
    private static final long MAX_LENGTH = (1L << LENGTH_BITS) - 1;

    /** The highest position that is stored. Higher positions denote records that a failed store has discarded. */
    private static final long MAX_POSITION = Long.MAX_VALUE >> LENGTH_BITS;

    /**
     * Each element encodes a run: its first position in the high bits, and the number of following positions in the low
     * bits.
     */
    private long[] runs = new long[2];

    private int count;

    static long first(long run) {
        return run >> LENGTH_BITS;
    }

    static long last(long run) {
        return first(run) + (run & MAX_LENGTH);
    }

    void add(long position) {
        int at = count;
        while (at > 0 && first(runs[at - 1]) > position) {
            at--; // An abort record is indexed without the object's lock, so its position may be added out of order.
        }
        if (position > MAX_POSITION || (at > 0 && position <= last(runs[at - 1]))) {
            return;
        }
        if (at > 0 && position == last(runs[at - 1]) + 1 && (runs[at - 1] & MAX_LENGTH) < MAX_LENGTH) {
            runs[at - 1]++;
            return;
        }
        if (count == runs.length) {
            runs = Arrays.copyOf(runs, 2 * count);
        }
        System.arraycopy(runs, at, runs, at + 1, count++ - at);
        runs[at] = position << LENGTH_BITS;
    }

    /** Returns the lowest position; 0 if there is none. */
    long first() {
        return count == 0 ? 0 : first(runs[0]);
    }

    /** Returns the highest position at or before the given position; 0 if there is none. */
    long floor(long position) {
        int at = firstRunAfter(position);
        return at < count && first(runs[at]) <= position ? position : at == 0 ? 0 : last(runs[at - 1]);
    }

    /** Returns the lowest position after the given position; {@link Long#MAX_VALUE} if there is none. */
    long higher(long position) {
        int at = firstRunAfter(position);
        return at == count ? Long.MAX_VALUE : Math.max(position + 1, first(runs[at]));
    }

    /** Returns the runs that end after a position. */
    long[] runsAfter(long position) {
        return Arrays.copyOfRange(runs, firstRunAfter(position), count);
    }

    void removeUpTo(long position) {
        int from = firstRunAfter(position);
        int before = count;
        count -= from;
        System.arraycopy(runs, from, runs, 0, count);
        if (count > 0 && first(runs[0]) <= position) {
            runs[0] = ((position + 1) << LENGTH_BITS) | (last(runs[0]) - position - 1);
        }
        // Shrink the array only if the set was already empty before this call.
        if (before == 0 && runs.length > 2) {
            runs = new long[2];
        }
    }

    /** Returns the index of the first run that ends after a position; {@code count} if there is none. */
    private int firstRunAfter(long position) {
        int found = Arrays.binarySearch(runs, 0, count, (Math.min(position, MAX_POSITION) << LENGTH_BITS) | MAX_LENGTH);
        int at = found >= 0 ? found + 1 : -found - 1;
        return at > 0 && last(runs[at - 1]) > position ? at - 1 : at;
    }
}
