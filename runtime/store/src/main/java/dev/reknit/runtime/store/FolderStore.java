package dev.reknit.runtime.store;

import dev.reknit.Durability;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.StoreCode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.StampedLock;
import org.jspecify.annotations.Nullable;

/** A store that keeps a {@link Log} and its {@link Snapshots} in one folder (see {@code docs/reference/format.md}). */
public final class FolderStore implements Store {
    /** The file that marks the folder of a standby. Such a folder cannot be opened as a store. */
    public static final String STANDBY = "standby";

    /**
     * The size of the first segment of a store that is opened from configuration. It is small, since the store may
     * never need more space.
     */
    static final int SMALL_SEGMENT = 256 << 10;

    private final Folder folder;
    private final Log log;
    private final Snapshots snapshots;

    /** Shared by the operations that change files, and exclusive for setting {@link #isClosed}. */
    private final StampedLock changes = new StampedLock();

    private boolean isClosed;

    private FolderStore(Folder folder, Log log, Snapshots snapshots) {
        this.folder = folder;
        this.log = log;
        this.snapshots = snapshots;
    }

    /**
     * Opens or creates the store in a folder.
     *
     * @throws StoreLockedException if it is open already, in this or another process, which the message names
     * @throws StoreCorruptException if there is damage that no crash explains; nothing has been changed
     * @throws StoreException if the folder cannot be created, read or written
     */
    public static FolderStore open(Path folder, FolderStoreSettings settings) {
        return open(DiskFolder.open(folder), settings);
    }

    /**
     * Opens or creates the store in a folder. As {@link #open(Path, FolderStoreSettings)}.
     *
     * @param folder is owned by the store from now on; it is closed when the store is closed, or if the store cannot be
     *     opened
     */
    public static FolderStore open(Folder folder, FolderStoreSettings settings) {
        return open(folder, settings, IoThread.executor());
    }

    static FolderStore open(Folder folder, FolderStoreSettings settings, Executor preparation) {
        return open(folder, settings, preparation, settings.log().segmentBytes());
    }

    /**
     * Opens a store as it is configured. A new store starts with a small segment, unless its journal is shipped to a
     * replica: an empty segment is replaced if the first record does not fit, and a replica cannot follow that
     * replacement.
     *
     * @hidden Internal; not part of the API.
     */
    public static FolderStore openConfigured(Folder folder, FolderStoreSettings settings, StoreSettings configured) {
        int bytes = settings.log().segmentBytes();
        return open(
                folder,
                settings,
                IoThread.executor(),
                configured.textOfPart("ship.to").isEmpty() ? Math.min(SMALL_SEGMENT, bytes) : bytes);
    }

    private static FolderStore open(
            Folder folder, FolderStoreSettings settings, Executor preparation, int firstSegmentBytes) {
        FolderStore opened = null;
        Log log = null;
        try {
            checkIsNoStandby(folder);
            StoreEncryption secrets = new StoreEncryption(settings.keys());
            Snapshots snapshots = Snapshots.open(folder, new SnapshotForm(secrets, settings.compression()));
            Snapshot newest = snapshots.newest();
            if (Log.isMissing(folder)) {
                // Check the snapshot before a new log is created, so that a damaged store stays unchanged.
                checkLogReaches(folder, newest, /* last= */ 0);
            }
            log = openLog(folder, settings.log(), secrets, preparation, firstSegmentBytes);
            checkLogReaches(folder, newest, log.durable());
            healHistory(folder);
            opened = new FolderStore(folder, log, snapshots);
            return opened;
        } finally {
            if (opened == null) {
                if (log != null) {
                    log.close();
                }
                close(folder);
            }
        }
    }

    /** Opens the log. Damage is harmless if it affects only records that compaction has already replaced. */
    private static Log openLog(
            Folder folder, LogSettings settings, StoreEncryption secrets, Executor preparation, int firstSegmentBytes) {
        try {
            return Log.open(folder, settings, 0, RecordSelection.of(secrets), preparation, firstSegmentBytes);
        } catch (StoreCorruptException damaged) {
            if (!CompactedDamage.discard(folder, secrets)) {
                throw damaged;
            }
            Environment.current().publish(StoreCode.JOURNAL_DAMAGE_SKIPPED.at(folder, damaged.file()));
            return Log.open(folder, settings, 0, RecordSelection.of(secrets), preparation, firstSegmentBytes);
        }
    }

    private static void checkIsNoStandby(Folder folder) {
        try {
            if (folder.list().contains(STANDBY)) {
                throw new StoreException(
                        "The store in " + folder
                                + " is a standby. Read it with reknit.store.<name>.type = standby, or take over: reknit takeover",
                        null);
            }
        } catch (IOException e) {
            throw StoreException.on("Cannot list the files in " + folder, e);
        }
    }

    private static void healHistory(Folder folder) {
        try {
            HistoryFiles.heal(folder);
        } catch (IOException e) {
            throw StoreException.on("Cannot read the history of the store in " + folder, e);
        }
    }

    /**
     * Throws if the newest snapshot is ahead of the log. A snapshot is written only after all records that it covers
     * are durable in the log, so no crash can cause that.
     */
    static void checkLogReaches(Folder folder, @Nullable Snapshot newest, long last) {
        if (newest != null && newest.position() > last) {
            String text = "it is at position " + newest.position() + ", and the journal ends at " + last
                    + ": journal segments are missing, or are older than this file";
            throw new StoreCorruptException(folder.toString(), Flaw.damaged(newest.file(), 0, text));
        }
    }

    @Override
    public long append(int type, RecordWriter data, Durability durability) {
        if (durability != Durability.ASYNC) {
            checkAvailable();
        }
        return log.append(type, data, durability);
    }

    @Override
    public void awaitDurable(long position, Durability durability) {
        log.awaitDurable(position, durability);
    }

    @Override
    public void hasten(long position) {
        log.hasten(position);
    }

    @Override
    public long durable() {
        return log.durable();
    }

    @Override
    public long first() {
        return log.first();
    }

    @Override
    public int maxRecordBytes() {
        return log.maxRecordBytes();
    }

    /** @hidden Internal; not part of the API. */
    @Override
    public @Nullable LogTail tail(long position) {
        return log.tail(position);
    }

    @Override
    public void read(long from, RecordReader reader) {
        log.read(from, reader);
    }

    @Override
    public Snapshot writeSnapshot(long position, SnapshotWriter writer) {
        log.awaitDurable(position);
        long stamp = beginChange();
        try {
            return snapshots.write(position, writer);
        } finally {
            changes.unlockRead(stamp);
        }
    }

    @Override
    public List<Snapshot> snapshots() {
        return snapshots.list();
    }

    @Override
    public void readHead(Snapshot snapshot, RecordReader reader) {
        snapshots.readHead(snapshot, reader);
    }

    @Override
    public void readSnapshot(Snapshot snapshot, RecordReader reader) {
        snapshots.read(snapshot, reader);
    }

    @Override
    public void deleteSnapshot(Snapshot snapshot) {
        change(() -> {
            log.access().closeSnapshot(snapshot);
            snapshots.delete(snapshot);
        });
    }

    @Override
    public void prune(long before) {
        change(() -> log.prune(before));
    }

    @Override
    public void erase(RecordEraser eraser) {
        change(() -> log.erase(eraser));
    }

    private void change(Runnable operation) {
        long stamp = beginChange();
        try {
            operation.run();
        } finally {
            changes.unlockRead(stamp);
        }
    }

    /** Keeps the folder locked during a change of its files, since the next owner would not know of a later change. */
    private long beginChange() {
        long stamp = changes.readLock();
        if (isClosed) {
            changes.unlockRead(stamp);
            throw new StoreException("The store in " + folder + " is closed.", null);
        }
        return stamp;
    }

    @Override
    public List<String> unreadable() {
        try {
            // The folder is listed before and after the snapshots are read, since snapshots may be created or deleted
            // meanwhile.
            Set<String> unknown = new HashSet<>(folder.list());
            snapshots().forEach(each -> unknown.remove(each.file()));
            return folder.list().stream()
                    .filter(each -> each.contains(Repair.ASIDE)
                            || each.startsWith(StoreLayout.STAGED)
                            || (each.endsWith(Snapshot.SUFFIX) && unknown.contains(each)))
                    .toList();
        } catch (IOException e) {
            throw new StoreException("Cannot list the files in " + folder + ": " + IoErrorAdvice.on(e) + ".", e);
        }
    }

    @Override
    public Folder files() {
        return folder;
    }

    /** @hidden Internal; not part of the API. */
    @Override
    public DirectAccess directAccess() {
        return log.access();
    }

    @Override
    public @Nullable String outage() {
        return log.outage();
    }

    @Override
    public @Nullable StoreFailedException failure() {
        return log.failure();
    }

    /** Returns the torn write that was truncated when the store was opened; null if there was none. */
    public @Nullable Flaw torn() {
        return log.torn();
    }

    @Override
    public void close() {
        log.close();
        // Like the wait for the log, this has no limit: a hung operation could resume under the folder's next owner.
        long stamp = changes.writeLock();
        isClosed = true;
        changes.unlockWrite(stamp);
        close(folder);
    }

    static void close(Folder folder) {
        try {
            folder.close();
        } catch (IOException e) {
            Environment.current().publish(StoreCode.STORE_CLOSE_FAILED.at(folder, e));
        }
    }

    @Override
    public String toString() {
        return folder.toString();
    }
}
