package dev.reknit.runtime.hedge;

import java.util.Arrays;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * A quantile of recent call latencies. It keeps the last {@value #KEPT}, and sorts a copy after every {@value #EVERY}
 * calls, so the quantile is exact for that sample. Thread-safe.
 */
final class Latencies {
    static final int KEPT = 128;
    static final int EVERY = 16;

    /** The smallest sample that gives a meaningful quantile. */
    static final int ENOUGH = 20;

    private final AtomicLongArray nanos = new AtomicLongArray(KEPT);
    private final AtomicInteger recorded = new AtomicInteger();
    private volatile long[] sorted = {};

    /** Records the latency of a call. */
    void record(long took) {
        int number = recorded.getAndUpdate(before -> before == Integer.MAX_VALUE ? KEPT : before + 1);
        nanos.set(number % KEPT, Math.max(0, took));
        if ((number + 1) % EVERY == 0 || number + 1 == ENOUGH) {
            int known = Math.min(number + 1, KEPT);
            long[] copy = new long[known];
            for (int i = 0; i < known; i++) {
                copy[i] = nanos.get(i);
            }
            Arrays.sort(copy);
            sorted = copy;
        }
    }

    /**
     * Returns the smallest duration that a fraction of the calls did not exceed.
     *
     * @param share more than 0, less than 1
     * @param otherwise the result while there are too few calls
     */
    long quantile(double share, long otherwise) {
        long[] known = sorted;
        if (known.length < ENOUGH) {
            return otherwise;
        }
        return known[Math.min(known.length - 1, (int) Math.ceil(share * known.length) - 1)];
    }
}
