package dev.reknit.runtime.view;

import java.util.Comparator;
import java.util.List;

/**
 * A snapshot of the application's policies, pools and stores, sorted by name except for pool members. Taking it does
 * not slow down calls, but reads the instance source of each pool.
 */
public record ProgramView(
        List<GuardedView> methods,
        List<BreakerView> breakers,
        List<BulkheadView> bulkheads,
        List<RateLimitView> rateLimits,
        List<PoolView> pools,
        List<AtomicView> atomics,
        List<StoreView> stores) {

    /**
     * Creates a snapshot from views of mixed types, grouping them by type and sorting them.
     *
     * @param others the views of breakers, limits, pools, atomic methods and stores
     */
    public static ProgramView of(List<GuardedView> methods, List<? extends Record> others) {
        return new ProgramView(
                methods.stream()
                        .sorted(Comparator.comparing(GuardedView::type).thenComparing(GuardedView::method))
                        .toList(),
                of(BreakerView.class, others),
                of(BulkheadView.class, others),
                of(RateLimitView.class, others),
                of(PoolView.class, others),
                of(AtomicView.class, others),
                of(StoreView.class, others));
    }

    private static <V> List<V> of(Class<V> type, List<? extends Record> all) {
        return all.stream()
                .filter(type::isInstance)
                .map(type::cast)
                .sorted(Comparator.comparing(
                        Object::toString)) // Sorts by name, because the text of each record begins with its name.
                .toList();
    }

    /** Returns this snapshot as one JSON object (RFC 8259), whose keys are the names of the record components. */
    public String toJson() {
        return Json.of(this);
    }
}
