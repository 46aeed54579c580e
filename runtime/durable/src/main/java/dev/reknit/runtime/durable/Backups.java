package dev.reknit.runtime.durable;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.backup.Backup;
import dev.reknit.runtime.backup.BackupOptions;
import dev.reknit.runtime.backup.BackupRepository;
import dev.reknit.runtime.durable.backup.BackupTarget;
import dev.reknit.runtime.store.KeyProvider;
import dev.reknit.runtime.store.Stores;
import java.time.InstantSource;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Backs up the stores of the application on demand, and opens repositories by their address. Thread-safe. */
public final class Backups {
    private final Map<String, BackupSchedule> schedules = new ConcurrentHashMap<>();

    private Backups() {}

    /** Returns the schedules of an environment, by store name. */
    static Map<String, BackupSchedule> schedules(Environment environment) {
        return environment.part(Backups.class, _ -> new Backups()).schedules;
    }

    /** Makes an incremental backup of the store {@code default}; see {@link #now(String, BackupOptions)}. */
    public static Backup now() {
        return now(Stores.DEFAULT, BackupOptions.DEFAULTS);
    }

    /**
     * Backs up everything acknowledged so far to {@code reknit.store.<name>.backup.to}, and verifies the backup. Calls
     * on the store continue meanwhile.
     *
     * @throws IllegalStateException if no object of the store has been constructed, or the property is not set
     * @throws dev.reknit.runtime.store.StoreException if it fails or the store is damaged; earlier backups stay intact
     */
    public static Backup now(String store, BackupOptions options) {
        BackupSchedule schedule = schedules(Environment.current()).get(store);
        if (schedule == null) {
            throw new IllegalStateException("Store " + store + " has no backups; set reknit.store." + store
                    + ".backup.to, and construct one of its objects first");
        }
        return schedule.backUp(options);
    }

    /**
     * Opens or creates a repository, and locks it against other writers until it is closed. Waits up to a minute for
     * the lock.
     *
     * @param address a folder, or an {@code s3://} or {@code sftp://} URL
     * @param keys the current one encrypts new backups; null for no encryption
     * @throws IllegalArgumentException if the address is invalid, or its extension is not on the class path
     * @throws dev.reknit.runtime.store.StoreException if the repository cannot be reached or locked
     */
    public static BackupRepository open(String address, @Nullable KeyProvider keys) {
        return new BackupTarget(address, Thread.currentThread().getContextClassLoader())
                .write(keys, InstantSource.system(), BackupTarget.LOCK_WAIT, /* knownId= */ "");
    }
}
