package dev.reknit.runtime.circuitbreaker;

import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * A time-based window of ten buckets: the current tenth of its length, and the nine before it. Recording takes one
 * atomic addition, for which concurrent threads contend, and a sum of ten counts. A bucket is allocated for each tenth,
 * and stops counting at 2^31 outcomes.
 */
final class TimeWindow extends Window {
    static final int BUCKETS = 10;

    private final AtomicReferenceArray<@Nullable Bucket> buckets = new AtomicReferenceArray<>(BUCKETS);
    private final long origin;
    private final long bucketNanos;

    /** Holds the number of marked outcomes in the upper half, and the number of all outcomes in the lower half. */
    private static final class Bucket extends AtomicLong {
        private static final long serialVersionUID = 1;

        final long tenth;

        Bucket(long tenth) {
            this.tenth = tenth;
        }
    }

    /**
     * Creates an empty window.
     *
     * @param nanos its length, above 0
     * @param now where the first tenth begins
     */
    TimeWindow(long nanos, long now) {
        super(NOT_CLEAN); // Never clean, because successes expire.
        this.origin = now;
        this.bucketNanos = Math.max(1, nanos / BUCKETS);
    }

    static Window of(long nanos, long now) {
        return new TimeWindow(nanos, now);
    }

    @Override
    long record(boolean marked, long now) {
        long tenth = tenth(now);
        Bucket bucket = bucket(tenth);
        if (bucket != null && (int) bucket.get() != Integer.MAX_VALUE) {
            var _ = bucket.addAndGet(marked ? 1L << 32 | 1 : 1);
        }
        return sum(tenth, 0);
    }

    @Override
    long tally(int more, long now) {
        return sum(tenth(now), more);
    }

    private long tenth(long now) {
        return Math.floorDiv(now - origin, bucketNanos);
    }

    /** Returns the bucket for a tenth of the window; null if the bucket of a later tenth has replaced it. */
    private @Nullable Bucket bucket(long tenth) {
        int at = Math.floorMod(tenth, BUCKETS);
        while (true) {
            Bucket found = buckets.get(at);
            if (found != null && found.tenth >= tenth) {
                return found.tenth == tenth ? found : null;
            }
            Bucket next = new Bucket(tenth);
            if (buckets.compareAndSet(at, found, next)) {
                return next;
            }
        }
    }

    private long sum(long tenth, int more) {
        long total = more;
        long marked = more;
        for (int i = 0; i < BUCKETS; i++) {
            Bucket each = buckets.get(i);
            if (each != null && each.tenth > tenth - BUCKETS) {
                long counts = each.get();
                total += counts & 0xFFFF_FFFFL;
                marked += counts >>> 32;
            }
        }
        return PackedCounts.of(total, marked);
    }
}
