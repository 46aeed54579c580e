package dev.reknit.runtime.encoding.write;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Maps {@linkplain dev.reknit.runtime.encoding object numbers} to <i>fingerprints</i>, the hashes of the objects' saved
 * contents. Pages are allocated on demand, and released when they become empty. Not thread-safe.
 */
final class Fingerprints {
    private static final int PAGE_BITS = 6;
    private static final int PAGE = 1 << PAGE_BITS;
    private static final int NONE = 0;
    private static final int[] EMPTY = new int[PAGE];

    private int[] @Nullable [] pages = new int[1] @Nullable [];
    private long count;

    /** Returns the number of objects that have a fingerprint. */
    long count() {
        return count;
    }

    boolean has(long number) {
        return page(number)[indexInPage(number)] != NONE;
    }

    /** Returns whether an object has the given fingerprint. */
    boolean is(long number, long fingerprint) {
        return page(number)[indexInPage(number)] == toNonZeroInt(fingerprint);
    }

    void put(long number, long fingerprint) {
        int at = Math.toIntExact(number >>> PAGE_BITS);
        if (at >= pages.length) {
            pages = Arrays.copyOf(pages, Math.max(at + 1, pages.length * 2));
        }
        int[] page = pages[at];
        if (page == null) {
            page = new int[PAGE];
            pages[at] = page;
        }
        count += page[indexInPage(number)] == NONE ? 1 : 0;
        page[indexInPage(number)] = toNonZeroInt(fingerprint);
    }

    void remove(long number) {
        if (has(number)) {
            int[] page = page(number);
            page[indexInPage(number)] = NONE;
            count--;
            if (Arrays.equals(page, EMPTY)) {
                pages[(int) (number >>> PAGE_BITS)] = null;
            }
        }
    }

    private int[] page(long number) {
        long at = number >>> PAGE_BITS;
        int[] page = at < pages.length ? pages[(int) at] : null;
        return page == null ? EMPTY : page;
    }

    private static int indexInPage(long number) {
        return (int) number & (PAGE - 1);
    }

    private static int toNonZeroInt(long fingerprint) {
        int half = Long.hashCode(fingerprint);
        return half == NONE ? 1 : half;
    }
}
