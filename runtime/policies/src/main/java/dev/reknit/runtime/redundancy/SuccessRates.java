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
     * The criteria for an outlier.
     *
     * @param factor how many standard deviations below the mean an instance's success rate must be
     * @param intervalNanos the length of an interval
     * @param calls the minimum number of calls that an instance must have had in the interval
     */
    record Settings(double factor, long intervalNanos, int calls) {
        /** Returns the settings of an annotation, or null if ejection by success rate is disabled. */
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
     * @param index the instance's position in the group
     * @param rate the instance's success rate
     * @param mean the mean success rate of all instances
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
