package dev.reknit.runtime.redundancy;

/**
 * Computes how unusual the silence of an instance is, as a suspicion level phi. Phi is the negative decimal logarithm
 * of the probability that a heartbeat arrives even later than now, assuming that the times between heartbeats are
 * normally distributed [1]. It is computed in logarithms, with the logistic approximation of the normal distribution,
 * so that it does not become infinite. The mean and the deviation are smoothed exponentially. Used by one thread at a
 * time.
 *
 * <ol>
 *   <li>Hayashibara, Défago, Yared, Katayama, <cite>The φ accrual failure detector</cite>, SRDS 2004.
 * </ol>
 */
final class PhiDetector {
    private static final double SMOOTHING = 0.05;

    /**
     * The minimum deviation, as a fraction of the mean. It is needed because a small sample looks more regular than the
     * heartbeats really are.
     */
    private static final double MIN_DEVIATION = 0.1;

    private double mean;
    private double variance;
    private long last;
    private boolean heard;

    /** Whether the time since the last heartbeat is unrepresentative, and must not affect the mean and variance. */
    private boolean unusual;

    /**
     * Creates a detector.
     *
     * @param expectedNanos how long it usually is from one heartbeat to the next
     */
    PhiDetector(long expectedNanos) {
        mean = expectedNanos;
        variance = Math.pow(expectedNanos / 4.0, 2);
    }

    /** Records a heartbeat. */
    void heartbeat(long now) {
        if (heard && !unusual) {
            double difference = now - last - mean;
            mean += SMOOTHING * difference;
            variance = (1 - SMOOTHING) * (variance + SMOOTHING * difference * difference);
        }
        last = now;
        heard = true;
        unusual = false;
    }

    /** Disregards the silence so far, because the observer was late itself or the instance was down. */
    void forgive(long now) {
        last = now;
        unusual = true;
    }

    /** Returns the length of the current silence. */
    long nanos(long now) {
        return now - last;
    }

    boolean hasHeard() {
        return heard;
    }

    /** Returns the suspicion level phi; 0 before the first heartbeat. */
    double phi(long now) {
        if (!heard) {
            return 0;
        }
        double deviation = Math.max(Math.sqrt(variance), MIN_DEVIATION * mean);
        double late = (now - last - mean) / deviation;
        double logit = late * (1.5976 + 0.070566 * late * late);
        // The logarithm of 1 + e^x without overflow.
        double logarithm = logit > 0 ? logit + Math.log1p(Math.exp(-logit)) : Math.log1p(Math.exp(logit));
        return logarithm / Math.log(10);
    }
}
