package dev.reknit.runtime.metrics;

/**
 * Counts the events of an extension that have one record; its meter is there as long as this is.
 *
 * @hidden Internal; not part of the API.
 */
public final class EventCount {
    /** The set is held, since the registry does not hold it. */
    private final MeterSet set;

    private final Counter counter;

    /** Counts into a registry. */
    public EventCount(Metrics metrics, Class<?> record) {
        set = new MeterSet(metrics, record.getName());
        counter = set.counter(Catalogue.EVENTS);
        metrics.show(set);
    }

    /** There was an event. */
    public void count() {
        counter.increment();
    }
}
