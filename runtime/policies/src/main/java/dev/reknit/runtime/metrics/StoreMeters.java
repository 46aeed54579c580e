package dev.reknit.runtime.metrics;

import java.util.function.LongSupplier;

/**
 * What {@code ft.store.*} counts and measures; to be held as long as the store is in use.
 *
 * @hidden Internal; not part of the API.
 */
public final class StoreMeters {
    /** Held, since the registry does not hold it. */
    private final MeterSet set;

    private final Counter written;
    private final Counter failed;
    private final Histogram pause;
    private final Histogram recovery;

    /**
     * The meters of a store, by its name; they can be read from now on.
     *
     * @param ended 1 if it could not be written
     * @param objects how many are alive
     * @param unsaved how many calls have changed one since its last checkpoint
     */
    public StoreMeters(Metrics metrics, String name, LongSupplier ended, LongSupplier objects, LongSupplier unsaved) {
        this(metrics, name, ended, () -> 0, objects, unsaved);
    }

    /** The same for a store that can have outages. */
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

    /** A checkpoint was written, for which calls had to wait so long. */
    public void written(long pauseNanos) {
        written.increment();
        pause.record(pauseNanos);
    }

    /** A checkpoint could not be written. */
    public void failed() {
        failed.increment();
    }

    /** An object has its saved state. */
    public void recovered(long nanos) {
        recovery.record(nanos);
    }

    @Override
    public String toString() {
        return set.subject() + set.values();
    }
}
