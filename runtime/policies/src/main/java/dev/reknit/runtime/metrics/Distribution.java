package dev.reknit.runtime.metrics;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** An immutable snapshot of a histogram. Values recorded concurrently may be in the sum but not yet in the count. */
public final class Distribution {
    static final Distribution EMPTY = new Distribution(new long[0], 0, 0);

    private final long[] counts;
    private final long count;
    private final long sum;
    private final long max;

    Distribution(long[] counts, long sum, long max) {
        this.counts = counts;
        this.count = Arrays.stream(counts).sum();
        this.sum = sum;
        this.max = max;
    }

    /**
     * A range of the histogram.
     *
     * @param low the inclusive lower bound
     * @param high the inclusive upper bound
     * @param count the number of values; more than 0
     */
    public record Bucket(long low, long high, long count) {}

    /** Returns the number of values. */
    public long count() {
        return count;
    }

    /** Returns the exact sum, modulo 2^64. */
    public long sum() {
        return sum;
    }

    /** Returns the exact maximum; 0 if there are no values. */
    public long max() {
        return max;
    }

    /** Returns the mean; 0 if there are no values. */
    public double mean() {
        return count == 0 ? 0 : (double) sum / count;
    }

    /**
     * Returns a quantile, with a relative error of at most 1/32; 0 if there are no values.
     *
     * @param share from 0 to 1
     * @throws IllegalArgumentException if the share is out of range
     */
    public long quantile(double share) {
        if (!(share >= 0 && share <= 1)) {
            throw new IllegalArgumentException("quantile of " + share + "; allowed: 0 to 1");
        }
        long rank = Math.max(1, (long) Math.ceil(share * count));
        long seen = 0;
        for (int i = 0; i < counts.length; i++) {
            seen += counts[i];
            if (seen >= rank) {
                long low = Histogram.low(i);
                return Math.min(max, low + (Histogram.high(i) - low) / 2);
            }
        }
        return max;
    }

    /** Returns the non-empty buckets in ascending order. */
    public List<Bucket> buckets() {
        List<Bucket> found = new ArrayList<>();
        for (int i = 0; i < counts.length; i++) {
            if (counts[i] > 0) {
                found.add(new Bucket(Histogram.low(i), Histogram.high(i), counts[i]));
            }
        }
        return found;
    }

    /** Returns a distribution that combines the values of this distribution and the other. */
    Distribution and(Distribution other) {
        if (counts.length == 0 || other.counts.length == 0) {
            return counts.length == 0 ? other : this;
        }
        long[] all = counts.clone();
        for (int i = 0; i < all.length; i++) {
            all[i] += other.counts[i];
        }
        return new Distribution(all, sum + other.sum, Math.max(max, other.max));
    }

    @Override
    public String toString() {
        return "Distribution[count=" + count + ", mean=" + Math.round(mean()) + ", p50=" + quantile(0.5) + ", p99="
                + quantile(0.99) + ", max=" + max + "]";
    }
}
