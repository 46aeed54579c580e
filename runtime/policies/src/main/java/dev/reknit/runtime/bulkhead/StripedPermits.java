package dev.reknit.runtime.bulkhead;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;

/**
 * The free permits, striped over cells to reduce contention. Each thread has a home cell, selected by its id, and scans
 * the other cells only if its home cell is empty. A thread returns permits to its home cell, so permits move to where
 * they are needed, also after a resize.
 *
 * <p>The count is still exact: {@link #take} fails only if all cells were empty at some moment during the call. It
 * scans the cells twice, and concludes that they are empty if no cell's count of releases has changed (the double
 * collect of Afek et al., "Atomic Snapshots of Shared Memory", JACM 40(4), 1993, section 3). The algorithm is
 * lock-free, because it scans again only after another thread's release.
 *
 * <p>Taking and returning a permit each cost one atomic operation on one padded cell. The number of cells grows with
 * the number of processors, up to {@value #MAX_CELLS}. It does not exceed the initial number of permits, so that a
 * thread does not search many cells for a few permits.
 */
final class StripedPermits {
    /** Returned instead of a cell if no permit was available. */
    static final int NONE = -1;

    /** The maximum number of cells. The index of a cell must fit in six bits of a ticket. */
    static final int MAX_CELLS = 64;

    /**
     * The number of low bits in which a cell holds its free permits. The remaining bits hold the cell's total of
     * releases.
     */
    private static final int FREE_BITS = 20;

    /** The maximum number of permits. */
    static final int MAX_PERMITS = (1 << FREE_BITS) - 1;

    private static final long RELEASE = 1L << FREE_BITS;

    /**
     * The distance between cells, as a shift of the index: 128 bytes, because processors fetch cache lines in pairs.
     */
    private static final int SPACING = 4;

    private static final VarHandle CELL = MethodHandles.arrayElementVarHandle(long[].class);

    private final long[] cells;
    private final int mask;

    /** Creates empty cells for an expected number of permits. */
    StripedPermits(int permits) {
        int useful = Math.min(
                MAX_CELLS, 2 * Integer.highestOneBit(Runtime.getRuntime().availableProcessors() * 2 - 1));
        int number = Math.min(useful, Integer.highestOneBit(permits));
        mask = number - 1;
        cells = new long[(number + 1) << SPACING];
    }

    /**
     * Takes a permit from this thread's own cell. Returns {@link #NONE} if that cell is empty, or another thread won
     * the race for it.
     */
    int takeOwn() {
        int cell = homeCell();
        int at = index(cell);
        long found = (long) CELL.getVolatile(cells, at);
        return free(found) > 0 && CELL.compareAndSet(cells, at, found, found - 1) ? cell : NONE;
    }

    /**
     * Takes a permit.
     *
     * @return the cell to give it back to; {@link #NONE} if there was none
     */
    int take() {
        int homeCell = homeCell();
        long releases = 0;
        for (boolean again = false; ; again = true) {
            long sum = 0;
            for (int i = 0; i <= mask; i++) {
                int at = index((homeCell + i) & mask);
                long found = (long) CELL.getVolatile(cells, at);
                while (free(found) > 0) {
                    if (CELL.compareAndSet(cells, at, found, found - 1)) {
                        return homeCell;
                    }
                    found = (long) CELL.getVolatile(cells, at);
                }
                // The cell is empty, so its value holds only its count of releases. The count only grows, so equal sums
                // mean unchanged cells.
                sum += found;
            }
            if (again && sum == releases) {
                return NONE;
            }
            releases = sum;
        }
    }

    /** Gives a permit back. */
    void give(int cell) {
        CELL.getAndAdd(cells, index(cell), RELEASE + 1);
    }

    /** Distributes new permits evenly. Counts as one release in each cell. */
    void add(int permits) {
        int number = mask + 1;
        for (int cell = 0; cell < number; cell++) {
            int share = permits / number + (cell < permits % number ? 1 : 0);
            CELL.getAndAdd(cells, index(cell), RELEASE + share);
        }
    }

    /** Returns the number of cells. */
    int cells() {
        return mask + 1;
    }

    /** Returns the number of free permits. Exact while none is taken or returned. */
    int free() {
        int sum = 0;
        for (int cell = 0; cell <= mask; cell++) {
            sum += free((long) CELL.getVolatile(cells, index(cell)));
        }
        return sum;
    }

    /** Returns the total of releases. The count of a cell wraps at 2^44. */
    long releases() {
        long sum = 0;
        for (int cell = 0; cell <= mask; cell++) {
            sum += (long) CELL.getVolatile(cells, index(cell)) >>> FREE_BITS;
        }
        return sum;
    }

    private int homeCell() {
        return (int) Thread.currentThread().threadId() & mask;
    }

    private static int free(long cell) {
        return (int) cell & MAX_PERMITS;
    }

    /**
     * Returns the array index of a cell. The offset keeps the first cell off the cache line that holds the array's
     * length.
     */
    private static int index(int cell) {
        return (cell + 1) << SPACING;
    }
}
