package dev.reknit.runtime.metrics;

import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * A histogram of values from 0 to {@link Long#MAX_VALUE}, with a relative error of at most 1/32.
 *
 * <p>The buckets are log-linear: each power of two is divided into 16 equal parts, and each value below 16 has its own
 * bucket. The width of a bucket is therefore at most 1/16 of its lower bound, and its midpoint is within 1/32 of any
 * value in the bucket. This is the idea of HdrHistogram (G. Tene, 2012), with 4 bits of precision. There are 976
 * buckets. A row of 16 buckets is allocated when the first value falls into it, so durations between a microsecond and
 * a second need 2.6 kB. Recording takes one atomic add in a bucket, one in striped cells, and an update for a new
 * maximum; it takes no lock and never blocks.
 *
 * @hidden Internal; not part of the API.
 */
public final class Histogram implements Instrument {
    static final int PRECISION_BITS = 4;
    static final int ROW = 1 << PRECISION_BITS;
    static final int ROWS = Long.SIZE - PRECISION_BITS;

    private final AtomicReferenceArray<AtomicLongArray> rows = new AtomicReferenceArray<>(ROWS);
    private final LongAdder sum = new LongAdder();
    private final AtomicLong largest = new AtomicLong();

    /** Receives each value; null if there is no receiver. */
    private volatile @Nullable Taker taker;

    Histogram() {}

    /** Receives individual values. */
    @FunctionalInterface
    interface Taker {
        /** Receives a value with its sampling weight. */
        void take(long value, int times);
    }

    void forwardTo(Taker next) {
        taker = next;
    }

    /** Records a value; a negative one counts as 0. */
    public void record(long value) {
        record(value, 1);
    }

    /**
     * Records a value several times.
     *
     * @param times its sampling weight
     */
    public void record(long value, int times) {
        long taken = Math.max(0, value);
        int bucket = bucket(taken);
        sum.add(taken * times);
        long known = largest.get();
        while (taken > known && !largest.compareAndSet(known, taken)) {
            known = largest.get();
        }
        row(bucket / ROW).getAndAdd(bucket % ROW, times);
        Taker receiver = taker;
        if (receiver != null) {
            receiver.take(taken, times);
        }
    }

    private AtomicLongArray row(int number) {
        AtomicLongArray known = rows.get(number);
        if (known != null) {
            return known;
        }
        AtomicLongArray mine = new AtomicLongArray(ROW);
        AtomicLongArray other = rows.compareAndExchange(number, null, mine);
        return other == null ? mine : other;
    }

    /** The bucket of a value that is 0 or more. */
    static int bucket(long value) {
        if (value < ROW) {
            return (int) value;
        }
        int exponent = Long.SIZE - 1 - Long.numberOfLeadingZeros(value) - PRECISION_BITS;
        return (exponent + 1) * ROW + (int) (value >>> exponent) - ROW;
    }

    /** The least value of a bucket. */
    static long low(int bucket) {
        int row = bucket / ROW;
        return row == 0 ? bucket : (long) (ROW + bucket % ROW) << (row - 1);
    }

    /** The greatest value of a bucket. */
    static long high(int bucket) {
        return bucket == ROWS * ROW - 1 ? Long.MAX_VALUE : low(bucket + 1) - 1;
    }

    /** Returns the number of recorded values. */
    @Override
    public long value() {
        return distribution().count();
    }

    @Override
    public Distribution distribution() {
        long[] counts = new long[ROWS * ROW];
        for (int row = 0; row < ROWS; row++) {
            AtomicLongArray known = rows.get(row);
            for (int i = 0; known != null && i < ROW; i++) {
                counts[row * ROW + i] = known.get(i);
            }
        }
        return new Distribution(counts, sum.sum(), largest.get());
    }
}
