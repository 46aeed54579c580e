package dev.reknit.runtime.metrics;

/**
 * Counts the extension events of one record type. Its meter exists while this object is reachable.
 *
 * @hidden Internal; not part of the API.
 */
public final class EventCount {
    /** Keeps the meter reachable, because the registry holds the set only weakly. */
    private final MeterSet set;

    private final Counter counter;

    /** Creates and registers the meter. */
    public EventCount(Metrics metrics, Class<?> record) {
        set = new MeterSet(metrics, record.getName());
        counter = set.counter(Catalogue.EVENTS);
        metrics.show(set);
    }

    /** Counts an event. */
    public void count() {
        counter.increment();
    }
}
