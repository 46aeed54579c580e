package dev.reknit.runtime.reliability;

import java.util.concurrent.TimeUnit;

/**
 * Reliability estimates from {@link Lifetimes}, assuming constant failure and repair rates: failure rate λ = N/T, mean
 * time between failures T/N, mean time to repair, availability MTBF / (MTBF + MTTR), and the probability R(t) =
 * e<sup>-λt</sup> to work for a time without a failure.
 *
 * <p>Bounds are two-sided and come from the chi-square distribution [1, 2]. The availability bounds are conservative:
 * they combine the bounds of both times, each at half the error probability.
 *
 * <ol>
 *   <li>NIST/SEMATECH, <cite>e-Handbook of Statistical Methods</cite>, section 8.4.5.1.
 *   <li>MIL-HDBK-338B, <cite>Electronic Reliability Design Handbook</cite>, section 8.3.2.
 * </ol>
 *
 * @param seen the observations
 * @param confidence the confidence level, between 0 and 1
 */
public record Estimate(Lifetimes seen, double confidence) {
    /**
     * The minimum number of failures for a significant estimate. With fewer failures, the upper confidence bound of an
     * estimated time is at least ten times its lower bound.
     */
    private static final int MIN_FAILURES = 3;

    private static final double HOUR = TimeUnit.HOURS.toNanos(1);

    /**
     * A value with its bounds.
     *
     * @param value the estimate; infinite or not a number if there was no failure
     */
    public record Range(double low, double value, double high) {}

    /** Checks the confidence. */
    public Estimate {
        if (!(confidence > 0 && confidence < 1)) {
            throw new IllegalArgumentException("confidence = " + confidence + "; allowed: between 0 and 1");
        }
    }

    /**
     * Returns whether the estimate is significant: there were enough failures to estimate more than the order of
     * magnitude.
     */
    public boolean isSignificant() {
        return seen.failures() >= MIN_FAILURES;
    }

    /** An alias of {@link #isSignificant}. */
    public boolean isTelling() {
        return isSignificant();
    }

    /** Failures in an hour. */
    public Range failuresPerHour() {
        return failuresPerHour(confidence);
    }

    private Range failuresPerHour(double level) {
        double hours = Math.max(1, seen.upNanos()) / HOUR;
        double tail = (1 - level) / 2;
        return new Range(
                ChiSquare.quantile(tail, 2 * seen.failures()) / (2 * hours),
                seen.failures() / hours,
                ChiSquare.quantile(1 - tail, 2 * seen.failures() + 2) / (2 * hours));
    }

    /**
     * Returns the mean time between failures, in hours. If there were no failures, the value and its upper bound are
     * infinite.
     */
    public Range hoursBetweenFailures() {
        return inverse(failuresPerHour(confidence));
    }

    private static Range inverse(Range rate) {
        return new Range(1 / rate.high, 1 / rate.value, 1 / rate.low);
    }

    /**
     * Returns the mean time to repair, in hours. Before the first repair, the value is NaN and the bounds are 0 and
     * infinity.
     */
    public Range hoursToRepair() {
        return hoursToRepair(confidence);
    }

    private Range hoursToRepair(double level) {
        double hours = seen.downNanos() / HOUR;
        long repairs = seen.repairs();
        if (repairs == 0) {
            return new Range(0, Double.NaN, Double.POSITIVE_INFINITY);
        }
        double tail = (1 - level) / 2;
        return new Range(
                2 * hours / ChiSquare.quantile(1 - tail, 2 * repairs),
                hours / repairs,
                2 * hours / ChiSquare.quantile(tail, 2 * repairs));
    }

    /** Returns the availability: 1 without failures, and NaN if no repair time is known. */
    public Range availability() {
        double value = seen.downNanos() == 0 ? 1 : share(seen.upNanos(), seen.downNanos());
        if (seen.failures() == 0 || seen.repairs() == 0) {
            return new Range(0, seen.failures() > 0 && seen.downNanos() == 0 ? Double.NaN : value, 1);
        }
        double levelOfEach = (1 + confidence) / 2;
        Range up = inverse(failuresPerHour(levelOfEach));
        Range down = hoursToRepair(levelOfEach);
        return new Range(share(up.low, down.high), value, share(up.high, down.low));
    }

    private static double share(double up, double down) {
        return 1 / (1 + down / up);
    }

    /** Returns the probability that the subject works for the given number of hours without a failure. */
    public Range reliability(double hours) {
        Range rate = failuresPerHour(confidence);
        return new Range(Math.exp(-rate.high * hours), Math.exp(-rate.value * hours), Math.exp(-rate.low * hours));
    }
}
