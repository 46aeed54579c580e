package dev.reknit.runtime.metrics;

import dev.reknit.BreakerState;
import java.util.Locale;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The metrics {@code ft.circuitbreaker.*}.
 *
 * @hidden Internal; not part of the API.
 */
public final class BreakerMeters {
    static final String CALLS = "ft.circuitbreaker.calls.total";
    static final String OPENED = "ft.circuitbreaker.opened.total";

    private final Counter succeeded;
    private final Counter failed;
    private final Counter prevented;
    private final Counter opened;

    /** Creates the counters of a method. */
    public BreakerMeters(MeterSet set) {
        succeeded = set.counter(CALLS, "success");
        failed = set.counter(CALLS, "failure");
        prevented = set.counter(CALLS, "circuitBreakerOpen");
        opened = set.counter(OPENED);
    }

    /** Creates the counters of a method, and {@linkplain #addGauges adds its gauges}. */
    public BreakerMeters(
            MeterSet set,
            Supplier<@Nullable BreakerState> current,
            LongSupplier closedNanos,
            LongSupplier openNanos,
            LongSupplier halfOpenNanos) {
        this(set);
        addGauges(set, current, closedNanos, openNanos, halfOpenNanos);
    }

    /**
     * Adds the gauges of a method's breaker.
     *
     * @param current the breaker's state; null if the method has no single breaker
     * @param closedNanos the total time for which it has been closed, up to now
     * @param openNanos the same for the open state
     * @param halfOpenNanos the same for the half-open state
     */
    public static void addGauges(
            MeterSet set,
            Supplier<@Nullable BreakerState> current,
            LongSupplier closedNanos,
            LongSupplier openNanos,
            LongSupplier halfOpenNanos) {
        set.gauge(Catalogue.BREAKER_STATE, closedNanos, "closed");
        set.gauge(Catalogue.BREAKER_STATE, openNanos, "open");
        set.gauge(Catalogue.BREAKER_STATE, halfOpenNanos, "halfOpen");
        for (BreakerState each : BreakerState.values()) {
            set.gauge(Catalogue.BREAKER_CURRENT, () -> current.get() == each ? 1 : 0, tag(each));
        }
    }

    /** Returns the tag of a state in camel case, such as {@code halfOpen}. */
    private static String tag(BreakerState state) {
        String name = state.name().toLowerCase(Locale.ROOT);
        int gap = name.indexOf('_');
        return gap < 0
                ? name
                : name.substring(0, gap) + Character.toUpperCase(name.charAt(gap + 1)) + name.substring(gap + 2);
    }

    /** Returns the counter of attempts that did not fail. */
    public Counter succeeded() {
        return succeeded;
    }

    /** Counts an admitted attempt. */
    public void ended(boolean success) {
        (success ? succeeded : failed).increment();
    }

    /** Counts a rejected attempt. */
    public void prevented() {
        prevented.increment();
    }

    /** Counts a transition from closed to open. */
    public void opened() {
        opened.increment();
    }
}
