package dev.reknit.runtime.redundancy;

import dev.reknit.Redundant;
import dev.reknit.runtime.time.Nanos;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Finds instances that fail more often than the rest of their group: those whose success rate over an interval is more
 * than a given number of standard deviations below the mean [1]. The first call that ends after the interval evaluates
 * it, so an idle group costs nothing.
 *
 * <ol>
 *   <li>Envoy proxy, <cite>Outlier detection</cite>, "Success rate".
 * </ol>
 */
final class SuccessRates {
    private final Settings settings;
    private final AtomicLong intervalBegan;

    /**
     * When an instance is an outlier.
     *
     * @param factor how many standard deviations
     * @param intervalNanos how long an interval is
     * @param calls how many calls an instance must have had in it
     */
    record Settings(double factor, long intervalNanos, int calls) {
        /** Null if it is switched off. */
        static @Nullable Settings of(Redundant redundant) {
            return redundant.outlierFactor() == 0
                    ? null
                    : new Settings(
                            redundant.outlierFactor(),
                            Nanos.of(redundant.outlierInterval(), redundant.ejectionTimeUnit()),
                            redundant.outlierCalls());
        }
    }

    /**
     * An instance that fails more often than the others.
     *
     * @param index where it is in the group
     * @param rate its share of successful calls
     * @param mean that of all instances
     */
    record Outlier(int index, double rate, double mean) {}

    SuccessRates(Settings settings, long now) {
        this.settings = settings;
        this.intervalBegan = new AtomicLong(now);
    }

    /** If the interval is over, returns its outliers and begins the next. Otherwise returns an empty list. */
    List<Outlier> judge(Roster roster, long now) {
        long began = intervalBegan.get();
        if (now - began < settings.intervalNanos() || !intervalBegan.compareAndSet(began, now)) {
            return List.of();
        }
        double[] rates = new double[roster.size()];
        int counted = 0;
        double sum = 0;
        for (int i = 0; i < rates.length; i++) {
            MemberRecord record = roster.record(i);
            int successes = record.successes.getAndSet(0);
            int calls = successes + record.failures.getAndSet(0);
            rates[i] = calls < settings.calls() ? Double.NaN : (double) successes / calls;
            if (calls >= settings.calls()) {
                counted++;
                sum += rates[i];
            }
        }
        return counted == 0 ? List.of() : below(rates, sum / counted, counted);
    }

    private List<Outlier> below(double[] rates, double mean, int counted) {
        double squares = 0;
        for (double each : rates) {
            squares += Double.isNaN(each) ? 0 : (each - mean) * (each - mean);
        }
        double threshold = mean - settings.factor() * Math.sqrt(squares / counted);
        List<Outlier> found = new ArrayList<>();
        for (int i = 0; i < rates.length; i++) {
            if (rates[i] < threshold) {
                found.add(new Outlier(i, rates[i], mean));
            }
        }
        return found;
    }
}
