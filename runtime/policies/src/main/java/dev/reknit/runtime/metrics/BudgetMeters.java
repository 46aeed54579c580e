package dev.reknit.runtime.metrics;

/**
 * The {@code ft.budget.*} meters of a budget. They exist while this object is reachable.
 *
 * @hidden Internal; not part of the API.
 */
public final class BudgetMeters {
    /** Keeps the meters reachable, because the registry holds the set only weakly. */
    private final MeterSet set;

    private final Counter granted;
    private final Counter refused;

    /** Creates and registers the meters for a budget's name. */
    public BudgetMeters(Metrics metrics, String name) {
        set = new MeterSet(metrics, name);
        granted = set.counter(Catalogue.BUDGET_REQUESTS, "granted");
        refused = set.counter(Catalogue.BUDGET_REQUESTS, "refused");
        metrics.show(set);
    }

    /** Counts a request for a retry or hedge. */
    public void asked(boolean allowed) {
        (allowed ? granted : refused).increment();
    }

    /** Returns the number of denied requests. */
    public long refused() {
        return refused.value();
    }

    @Override
    public String toString() {
        return set.subject() + set.values();
    }
}
