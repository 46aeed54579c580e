package dev.reknit.runtime.metrics;

import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongSupplier;

/**
 * Picks the calls of a method that are timed, before they begin: to read a clock twice costs more than all else in a call
 * that succeeds. While there are at most a thousand calls a second, all are picked; beyond that as many at random, each of
 * which stands for as many as were passed over. What becomes of a call has no part in it, so failures and successes are
 * found in a distribution in the shares that they have. Safe for use by several threads.
 *
 * @hidden Internal; not part of the API.
 */
public final class Sampling {
    /** Each picked call stands for so many at most; a power of two. */
    public static final int MOST_CALLS = 16_384;

    private static final long WINDOW_NANOS = 100_000_000;
    private static final int PICKED_IN_WINDOW = 100;

    private final Metrics metrics;
    private final LongSupplier nanoTime;

    /** Picks calls whose random number has none of these bits. Not volatile: a thread may see a change late. */
    private int mask;

    /** When the window began, and how many were picked since; guarded by this. */
    private long since;

    private int picked;

    Sampling(Metrics metrics, LongSupplier nanoTime) {
        this.metrics = metrics;
        this.nanoTime = nanoTime;
        this.since = nanoTime.getAsLong();
    }

    /** For how many calls the next one is to be timed; 0 if it is not. */
    public int pick() {
        int now = mask;
        return now == 0 || (ThreadLocalRandom.current().nextInt() & now) == 0 ? picked(now + 1) : 0;
    }

    private synchronized int picked(int calls) {
        picked++;
        long now = nanoTime.getAsLong();
        if (metrics.timesEveryCall()) {
            begin(now, 1);
        } else if (now - since >= WINDOW_NANOS) {
            begin(now, (double) picked * calls / PICKED_IN_WINDOW * WINDOW_NANOS / (now - since));
        } else if (picked >= 2 * PICKED_IN_WINDOW) {
            begin(now, 2.0 * calls);
        }
        return calls;
    }

    private void begin(long now, double callsForEach) {
        int calls = 1;
        while (calls < callsForEach && calls < MOST_CALLS) {
            calls *= 2;
        }
        since = now;
        picked = 0;
        mask = calls - 1;
    }

    /** Picks every call until there are many. */
    synchronized void restart() {
        begin(nanoTime.getAsLong(), 1);
    }
}
