package dev.reknit.runtime.encoding.write;

import java.util.Arrays;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** A set of positive numbers, stored as a bitmap whose pages are allocated on demand. Not thread-safe. */
public final class NumberSet {
    private static final int PAGE_BITS = 10;
    private static final int LONGS = 1 << PAGE_BITS - 6; // Per page; a long has 2^6 bits.
    private static final int IN_PAGE = (1 << PAGE_BITS) - 1;

    private long[] @Nullable [] pages = new long[1] @Nullable [];

    public boolean has(long number) {
        long at = number >>> PAGE_BITS;
        long[] page = at < pages.length ? pages[(int) at] : null;
        return page != null && (page[((int) number & IN_PAGE) >>> 6] & 1L << number) != 0;
    }

    public void add(long number) {
        int at = Math.toIntExact(number >>> PAGE_BITS);
        if (at >= pages.length) {
            pages = Arrays.copyOf(pages, Math.max(at + 1, pages.length * 2));
        }
        long[] page = pages[at];
        if (page == null) {
            page = new long[LONGS];
            pages[at] = page;
        }
        page[((int) number & IN_PAGE) >>> 6] |= 1L << number;
    }

    public void remove(long number) {
        long at = number >>> PAGE_BITS;
        long[] page = at < pages.length ? pages[(int) at] : null;
        if (page != null) {
            page[((int) number & IN_PAGE) >>> 6] &= ~(1L << number);
        }
    }

    /** Passes each number to a consumer, in ascending order. */
    public void forEach(LongConsumer to) {
        for (int at = 0; at < pages.length; at++) {
            long[] page = pages[at];
            for (int i = 0; page != null && i < LONGS; i++) {
                for (long left = page[i]; left != 0; left &= left - 1) {
                    to.accept(((long) at << PAGE_BITS) + (i << 6) + Long.numberOfTrailingZeros(left));
                }
            }
        }
    }
}
