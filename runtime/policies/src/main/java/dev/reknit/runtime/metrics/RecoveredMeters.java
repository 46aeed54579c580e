package dev.reknit.runtime.metrics;

/**
 * The metric {@code ft.atomic.recovered.total}.
 *
 * @hidden Internal; not part of the API.
 */
public final class RecoveredMeters {
    private final MeterSet set;
    private final Counter kept;
    private final Counter dropped;

    /** Creates and registers the meters for a store's name. */
    public RecoveredMeters(Metrics metrics, String store) {
        set = new MeterSet(metrics, store);
        kept = set.counter(Catalogue.ATOMIC_RECOVERED, "kept");
        dropped = set.counter(Catalogue.ATOMIC_RECOVERED, "dropped");
        metrics.show(set);
    }

    /** Counts an in-doubt transaction that was resolved as committed or rolled back. */
    public void settled(boolean isKept) {
        (isKept ? kept : dropped).increment();
    }

    @Override
    public String toString() {
        return set.subject() + set.values();
    }
}
