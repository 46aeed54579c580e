package dev.reknit.runtime.metrics;

import java.util.function.LongSupplier;

/**
 * The {@code ft.store.*} meters of a store. They exist while this object is reachable.
 *
 * @hidden Internal; not part of the API.
 */
public final class StoreMeters {
    /** Keeps the meters reachable, because the registry holds the set only weakly. */
    private final MeterSet set;

    private final Counter written;
    private final Counter failed;
    private final Histogram pause;
    private final Histogram recovery;

    /**
     * Creates and registers the meters for a store's name.
     *
     * @param ended 1 if the store has failed
     * @param objects the number of live objects
     * @param unsaved the number of calls that have changed an object since its last checkpoint
     */
    public StoreMeters(Metrics metrics, String name, LongSupplier ended, LongSupplier objects, LongSupplier unsaved) {
        this(metrics, name, ended, () -> 0, objects, unsaved);
    }

    /** Creates the metrics of a store that can have outages. */
    public StoreMeters(
            Metrics metrics,
            String name,
            LongSupplier ended,
            LongSupplier unavailable,
            LongSupplier objects,
            LongSupplier unsaved) {
        set = new MeterSet(metrics, name);
        written = set.counter(Catalogue.STORE_CHECKPOINTS, "written");
        failed = set.counter(Catalogue.STORE_CHECKPOINTS, "failed");
        pause = set.histogram(Catalogue.STORE_PAUSE);
        recovery = set.histogram(Catalogue.STORE_RECOVERY);
        set.gauge(Catalogue.STORE_ENDED, ended);
        set.gauge(Catalogue.STORE_UNAVAILABLE, unavailable);
        set.gauge(Catalogue.STORE_OBJECTS, objects);
        set.gauge(Catalogue.STORE_UNSAVED, unsaved);
        metrics.show(set);
    }

    /** Counts a checkpoint, and records how long it paused calls. */
    public void written(long pauseNanos) {
        written.increment();
        pause.record(pauseNanos);
    }

    /** Counts a failed checkpoint. */
    public void failed() {
        failed.increment();
    }

    /** Records the duration of an object's recovery. */
    public void recovered(long nanos) {
        recovery.record(nanos);
    }

    @Override
    public String toString() {
        return set.subject() + set.values();
    }
}
