package dev.reknit.runtime.reliability;

/**
 * Quantiles of the chi-square distribution for an even number of degrees of freedom, which suffices for times between
 * failures. With 2k degrees, the probability of exceeding x equals that of fewer than k events in a Poisson process
 * with mean x/2, which is a finite sum. It is inverted by bisection.
 */
final class ChiSquare {
    /** Terms more than this many standard deviations from the mean are below the precision of a double. */
    private static final int DEVIATIONS = 10;

    private ChiSquare() {}

    /**
     * The value below which a share of the distribution lies.
     *
     * @param share more than 0 and less than 1
     * @param degrees an even number; with 0, all of the distribution is at 0
     */
    static double quantile(double share, long degrees) {
        if (degrees == 0) {
            return 0;
        }
        double low = 0;
        double high = degrees + 10;
        while (1 - above(high, degrees) < share) {
            high *= 2;
        }
        for (int i = 0; i < 100 && high - low > 1e-12 * high; i++) {
            double middle = (low + high) / 2;
            if (1 - above(middle, degrees) < share) {
                low = middle;
            } else {
                high = middle;
            }
        }
        return (low + high) / 2;
    }

    /**
     * Returns the probability of exceeding x. Only the terms around the mean are summed, relative to each other, so the
     * time grows with the square root of x.
     */
    private static double above(double x, long degrees) {
        double mean = x / 2;
        double reach = DEVIATIONS * (Math.sqrt(mean) + DEVIATIONS);
        double term = 1;
        double fewer = 0;
        double all = 0;
        for (long events = (long) Math.max(0, mean - reach); events <= mean + reach; events++) {
            all += term;
            fewer += events < degrees / 2 ? term : 0;
            term *= mean / (events + 1);
        }
        return fewer / all;
    }
}
