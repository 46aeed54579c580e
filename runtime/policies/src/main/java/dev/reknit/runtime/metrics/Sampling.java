package dev.reknit.runtime.metrics;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongSupplier;

/**
 * Selects which calls of a method are timed. Sampling is needed because reading the clock twice costs more than the
 * rest of a successful call. Up to a thousand calls per second, all calls are selected. At higher rates, about a
 * thousand per second are selected at random, each with a weight that accounts for the skipped calls. The choice is
 * made before a call begins, so failures and successes keep their proportions. Thread-safe.
 *
 * @hidden Internal; not part of the API.
 */
public final class Sampling {
    /** The maximum weight; a power of two. */
    public static final int MAX_CALLS = 16_384;

    private static final long WINDOW_NANOS = 100_000_000;
    private static final int PICKED_IN_WINDOW = 100;

    private final Metrics metrics;
    private final LongSupplier nanoTime;

    /**
     * A call is selected if its random number has none of these bits set. Not volatile, since it is acceptable for a
     * thread to see a change late.
     */
    private int mask;

    /** The start time of the current window, and the number of calls selected since then. */
    @GuardedBy("this")
    private long since;

    @GuardedBy("this")
    private int picked;

    Sampling(Metrics metrics, LongSupplier nanoTime) {
        this.metrics = metrics;
        this.nanoTime = nanoTime;
        this.since = nanoTime.getAsLong();
    }

    /** Returns the sampling weight of the next call; 0 if it is not timed. */
    public int pick() {
        int now = mask;
        return now == 0 || (ThreadLocalRandom.current().nextInt() & now) == 0 ? picked(now + 1) : 0;
    }

    /** Counts a selected call, adapts the sampling rate, and returns the weight {@code calls} unchanged. */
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

    /** Begins a window that selects one in {@code callsForEach} calls, rounded up to a power of two and capped. */
    @GuardedBy("this")
    private void begin(long now, double callsForEach) {
        int calls = 1;
        while (calls < callsForEach && calls < MAX_CALLS) {
            calls *= 2;
        }
        since = now;
        picked = 0;
        mask = calls - 1;
    }

    /** Selects every call again, until the rate makes sampling necessary. */
    synchronized void restart() {
        begin(nanoTime.getAsLong(), 1);
    }
}
