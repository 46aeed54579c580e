package dev.reknit.runtime.durable;

import dev.reknit.runtime.backup.Backup;
import dev.reknit.runtime.backup.BackupOptions;
import dev.reknit.runtime.backup.BackupRepository;
import dev.reknit.runtime.durable.history.Archive;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.KeyProvider;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreException;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Backups of stores of durable objects, and the way back to any moment: the checkpoints of the backup before it, and the log up to it. Nothing of the
 * application runs for that. {@link StoreRestore} can also replace a store, or one object of it.
 *
 * @hidden Internal; not part of the API.
 */
public final class StoreBackups {
    private StoreBackups() {}

    /**
     * Backs up a store that is open. Calls go on meanwhile.
     *
     * @throws StoreException if it cannot be done; earlier backups are whole
     */
    public static Backup backUp(BackupRepository backups, Store store, BackupOptions options) {
        return backups.backUpStore(files(store), options);
    }

    static Folder files(Store store) {
        Folder files = store.files();
        if (files == null) {
            throw new StoreException("The store in " + store + " has no files that could be backed up.", null);
        }
        return files;
    }

    /**
     * A moment of a store.
     *
     * @param time all calls that had returned by then belong to it, and none that was made later; the latest there is for a position
     * @param position of the log, the last that belongs to it; the last there can be for a time
     */
    public record Moment(Instant time, long position) {
        /** That of a backup. */
        public static Moment of(Backup backup) {
            return new Moment(backup.ended(), backup.position());
        }

        public boolean isTime() {
            return position == Long.MAX_VALUE;
        }

        public boolean isBefore(Backup backup) {
            return !backup.ended().isAfter(time) && backup.position() <= position && !backup.hasDamagedStore();
        }

        public boolean isBehind(Backup backup) {
            return isTime() ? backup.begun().isAfter(time) : backup.position() >= position;
        }
    }

    /**
     * Puts a store back as a backup has it.
     *
     * @param target an empty folder; what was not finished is damaged for everybody who looks at it
     * @return the last position of its log
     * @throws StoreException if something cannot be read or written
     */
    public static long restore(BackupRepository backups, Backup backup, Folder target) {
        return new StoreRestore(backups, backup.source(), null).all(backup, target);
    }

    /**
     * Puts a store back as it was at a moment.
     *
     * @param source where the store was, as {@link Backup#source} has it
     * @param target an empty folder; what was not finished is damaged for everybody who looks at it
     * @param keys what the store is encrypted with; null if it is not
     * @return the last position of its log
     * @throws StoreException if no backup has that moment, or something cannot be read or written
     */
    public static long restore(
            BackupRepository backups, String source, Moment moment, Folder target, @Nullable KeyProvider keys) {
        return new StoreRestore(backups, source, keys).all(moment, target);
    }

    /** The backups of a store, oldest first. */
    public static List<Backup> of(BackupRepository backups, String source) {
        return Archive.backupsOf(backups, source);
    }

    public static StoreException nowhere(BackupRepository backups, String source, Moment moment, String why) {
        return Archive.nowhere(backups, source, moment, why);
    }
}
