package dev.reknit.runtime.metrics;

import java.util.function.LongSupplier;

/**
 * What {@code ft.backup.*} counts and measures; to be held as long as the store is backed up.
 *
 * @hidden Internal; not part of the API.
 */
public final class BackupMeters {
    /** Held, since the registry does not hold it. */
    private final MeterSet set;

    private final Counter written;
    private final Counter failed;
    private final Counter stored;
    private final Histogram duration;

    /** The meters of a store's backups, by its name; they can be read from now on. */
    public BackupMeters(Metrics metrics, String store, LongSupplier ageSeconds) {
        set = new MeterSet(metrics, store);
        written = set.counter(Catalogue.BACKUP_RUNS, "written");
        failed = set.counter(Catalogue.BACKUP_RUNS, "failed");
        stored = set.counter(Catalogue.BACKUP_STORED);
        duration = set.histogram(Catalogue.BACKUP_DURATION);
        set.gauge(Catalogue.BACKUP_AGE, ageSeconds);
        metrics.show(set);
    }

    /** Adds the age of the off-site backups, for a remote repository. */
    public void offSite(LongSupplier ageSeconds) {
        set.gauge(Catalogue.BACKUP_OFFSITE_AGE, ageSeconds);
    }

    /** A backup is safe, for which so many bytes were stored. */
    public void written(long nanos, long bytes) {
        written.increment();
        stored.add(bytes);
        duration.record(nanos);
    }

    /** A backup could not be made. */
    public void failed() {
        failed.increment();
    }

    @Override
    public String toString() {
        return set.subject() + set.values();
    }
}
