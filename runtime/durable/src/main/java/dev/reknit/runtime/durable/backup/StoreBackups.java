package dev.reknit.runtime.durable.backup;

import dev.reknit.runtime.backup.Backup;
import dev.reknit.runtime.backup.BackupOptions;
import dev.reknit.runtime.backup.BackupRepository;
import dev.reknit.runtime.durable.history.Archive;
import dev.reknit.runtime.durable.history.Moment;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.KeyProvider;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Backs up stores of durable objects, and restores them to any moment: the checkpoints of the last earlier backup, plus
 * the journal up to that moment. No application code runs. {@link StoreRestore} can also replace a store, or one object
 * of it.
 */
public final class StoreBackups {
    private StoreBackups() {}

    /**
     * Backs up an open store. Calls continue meanwhile.
     *
     * @throws StoreException if it fails; earlier backups stay intact
     */
    public static Backup backUp(BackupRepository backups, Store store, BackupOptions options) {
        return backups.backUpStore(files(store), options);
    }

    public static Folder files(Store store) {
        Folder files = store.files();
        if (files == null) {
            throw new StoreException("The store in " + store + " has no files that could be backed up.", null);
        }
        return files;
    }

    /**
     * Restores a store to its state in a backup.
     *
     * @param target an empty folder; an unfinished restore leaves it marked as damaged
     * @return the last position of the restored journal
     * @throws StoreException if data cannot be read or written
     */
    public static long restore(BackupRepository backups, Backup backup, Folder target) {
        return new StoreRestore(backups, backup.source(), null).all(backup, target);
    }

    /**
     * Restores a store to a moment.
     *
     * @param source the store's former location, as in {@link Backup#source}
     * @param target an empty folder; an unfinished restore leaves it marked as damaged
     * @param keys the store's encryption keys; null if it is not encrypted
     * @return the last position of the restored journal
     * @throws StoreException if the backups do not cover that moment, or data cannot be read or written
     */
    public static long restore(
            BackupRepository backups, String source, Moment moment, Folder target, @Nullable KeyProvider keys) {
        return new StoreRestore(backups, source, keys).all(moment, target);
    }

    /** Returns the backups of a store, oldest first. */
    public static List<Backup> of(BackupRepository backups, String source) {
        return Archive.backupsOf(backups, source);
    }

    /** Returns the failure for a moment that the backups do not cover. */
    public static StoreException nowhere(BackupRepository backups, String source, Moment moment, String why) {
        return Archive.nowhere(backups, source, moment, why);
    }
}
