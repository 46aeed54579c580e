package dev.reknit.runtime.bulkhead;

/** The count, mean and variance of some latencies. Not thread-safe. */
final class LatencySample {
    private long count;
    private double sum;
    private double sumOfSquares;

    void add(double nanos) {
        count++;
        sum += nanos;
        sumOfSquares += nanos * nanos;
    }

    void addAll(LatencySample other) {
        count += other.count;
        sum += other.sum;
        sumOfSquares += other.sumOfSquares;
    }

    void clear() {
        count = 0;
        sum = 0;
        sumOfSquares = 0;
    }

    void replaceBy(LatencySample other) {
        clear();
        addAll(other);
    }

    long count() {
        return count;
    }

    /** Returns the mean in nanoseconds; at least 1. */
    double mean() {
        return count == 0 ? 1 : Math.max(1, sum / count);
    }

    /**
     * Returns how many times slower this sample is than another, beyond random variation. Neither sample may be empty.
     *
     * @param errors how many standard errors of the difference are attributed to noise. The larger variance is used for
     *     both samples, because a small sample may have missed the rare slow attempts
     */
    double slowdown(LatencySample other, int errors) {
        double error = Math.sqrt(Math.max(variance(), other.variance()) * (1.0 / count + 1.0 / other.count));
        return (mean() - errors * error) / other.mean();
    }

    private double variance() {
        return count < 2 ? 0 : Math.max(0, (sumOfSquares - sum * sum / count) / (count - 1));
    }
}
