package dev.reknit.runtime.metrics;

import java.util.function.LongSupplier;

/**
 * The {@code ft.backup.*} meters of a store. They exist while this object is reachable.
 *
 * @hidden Internal; not part of the API.
 */
public final class BackupMeters {
    /** Keeps the meters reachable, because the registry holds the set only weakly. */
    private final MeterSet set;

    private final Counter written;
    private final Counter failed;
    private final Counter stored;
    private final Histogram duration;

    /** Creates and registers the meters for a store's name. */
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

    /** Records a completed backup, with its duration and the bytes that it stored. */
    public void written(long nanos, long bytes) {
        written.increment();
        stored.add(bytes);
        duration.record(nanos);
    }

    /** Counts a failed backup. */
    public void failed() {
        failed.increment();
    }

    @Override
    public String toString() {
        return set.subject() + set.values();
    }
}
