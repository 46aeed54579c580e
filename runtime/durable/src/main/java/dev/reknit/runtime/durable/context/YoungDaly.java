package dev.reknit.runtime.durable.context;

/**
 * Computes the checkpoint interval that minimizes lost time. With rare checkpoints a failure loses much work; with
 * frequent ones, the checkpoints themselves cost too much.
 *
 * <p>With a checkpoint cost {@code c} and a mean time {@code m} between random failures, the best interval is about
 * {@code sqrt(2 c m)} (J. W. Young, "A first order approximation to the optimum checkpoint interval", CACM 17(9),
 * 1974). This class uses the higher-order approximation of J. T. Daly, "A higher order estimate of the optimum
 * checkpoint interval for restart dumps", FGCS 22(3), 2006, equation 37, which also holds if {@code c} is not small
 * compared with {@code m}.
 *
 * <p>The time between failures is estimated from {@code n} failures in a time {@code t} as {@code (t + a) / (n + 1)},
 * as if one earlier failure had occurred in a time {@code a} (the mean of a gamma prior). An application that has never
 * failed therefore also gets an interval.
 */
public final class YoungDaly {
    private YoungDaly() {}

    /**
     * Returns the best interval from the end of one checkpoint to the start of the next.
     *
     * @param cost the duration of a checkpoint
     * @param meanTimeBetweenFailures in the same unit, positive
     * @return the interval in that unit, not negative
     */
    public static double interval(double cost, double meanTimeBetweenFailures) {
        if (cost >= 2 * meanTimeBetweenFailures) {
            return meanTimeBetweenFailures;
        }
        double share = cost / (2 * meanTimeBetweenFailures);
        return Math.sqrt(2 * cost * meanTimeBetweenFailures) * (1 + Math.sqrt(share) / 3 + share / 9) - cost;
    }

    /**
     * Estimates the mean time between failures.
     *
     * @param time the observed time
     * @param failures the failures in that time
     * @param assumed the prior: the time in which one failure is assumed without any observation
     */
    public static double meanTimeBetweenFailures(double time, long failures, double assumed) {
        return (time + assumed) / (failures + 1);
    }
}
