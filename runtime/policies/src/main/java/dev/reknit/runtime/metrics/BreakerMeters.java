package dev.reknit.runtime.metrics;

import dev.reknit.BreakerState;
import java.util.Locale;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What {@code ft.circuitbreaker.*} counts and measures.
 *
 * @hidden Internal; not part of the API.
 */
public final class BreakerMeters {
    private final Counter succeeded;
    private final Counter failed;
    private final Counter prevented;
    private final Counter opened;

    /**
     * The meters of a method.
     *
     * @param current the state that its breaker has now; null if there is none
     * @param closedNanos how long its breaker has been closed in all, the present included
     * @param openNanos how long it has been open
     * @param halfOpenNanos how long it has been half-open
     */
    public BreakerMeters(
            MeterSet set,
            Supplier<@Nullable BreakerState> current,
            LongSupplier closedNanos,
            LongSupplier openNanos,
            LongSupplier halfOpenNanos) {
        succeeded = set.counter(Catalogue.BREAKER_CALLS, "success");
        failed = set.counter(Catalogue.BREAKER_CALLS, "failure");
        prevented = set.counter(Catalogue.BREAKER_CALLS, "circuitBreakerOpen");
        opened = set.counter(Catalogue.BREAKER_OPENED);
        set.gauge(Catalogue.BREAKER_STATE, closedNanos, "closed");
        set.gauge(Catalogue.BREAKER_STATE, openNanos, "open");
        set.gauge(Catalogue.BREAKER_STATE, halfOpenNanos, "halfOpen");
        for (BreakerState each : BreakerState.values()) {
            set.gauge(Catalogue.BREAKER_CURRENT, () -> current.get() == each ? 1 : 0, tag(each));
        }
    }

    /** As its siblings write it: {@code halfOpen}. */
    private static String tag(BreakerState state) {
        String name = state.name().toLowerCase(Locale.ROOT);
        int gap = name.indexOf('_');
        return gap < 0
                ? name
                : name.substring(0, gap) + Character.toUpperCase(name.charAt(gap + 1)) + name.substring(gap + 2);
    }

    /** Counts attempts that did not fail. */
    public Counter succeeded() {
        return succeeded;
    }

    /** An attempt that was let in has ended. */
    public void ended(boolean success) {
        (success ? succeeded : failed).increment();
    }

    /** An attempt was not let in. */
    public void prevented() {
        prevented.increment();
    }

    /** The breaker, closed before, is open. */
    public void opened() {
        opened.increment();
    }
}
