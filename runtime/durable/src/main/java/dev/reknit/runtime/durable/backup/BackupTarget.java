package dev.reknit.runtime.durable.backup;

import dev.reknit.runtime.backup.BackupRepository;
import dev.reknit.runtime.internal.Location;
import dev.reknit.runtime.internal.Locations;
import dev.reknit.runtime.shipping.SiteRepositories;
import dev.reknit.runtime.shipping.Standby;
import dev.reknit.runtime.store.BackupFile;
import dev.reknit.runtime.store.DiskFolder;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.IoThread;
import dev.reknit.runtime.store.KeyProvider;
import dev.reknit.runtime.store.ReadOnlyFolder;
import dev.reknit.runtime.store.SharedFiles;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.store.StoreLockedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The location of a backup repository: a folder, or the URL of remote storage (a <i>site</i>). */
public final class BackupTarget {
    /** The default time to wait for another writer. It covers the expiry of a crashed writer's lock at a site. */
    public static final Duration LOCK_WAIT = Duration.ofSeconds(60);

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final Location location;
    private final @Nullable ClassLoader loader;

    /** Parses an address without connecting, or throws {@link IllegalArgumentException}. */
    public BackupTarget(String address, @Nullable ClassLoader loader) {
        this.location = Locations.parse(address);
        this.loader = loader;
        if (path() == null) {
            SiteRepositories.check(location.text(), loader);
        }
    }

    /** Returns the folder; null if the repository is remote. */
    public @Nullable Path path() {
        return location instanceof Location.Local folder ? folder.path() : null;
    }

    /** Returns an address that does not depend on the working directory. */
    public String absolute() {
        Path path = path();
        return path == null ? toString() : path.toAbsolutePath().normalize().toString();
    }

    /**
     * Opens the files for reading, without a lock. At a standby site, these are the shipped backups.
     *
     * @param shipped the name of a shipped repository; empty for the most recent one
     */
    public Folder read(String shipped) {
        Path path = path();
        try {
            return path != null && isReadDirectly(path, shipped)
                    ? new ReadOnlyFolder(path)
                    : SiteRepositories.read(location.text(), loader, shipped);
        } catch (IOException e) {
            throw StoreException.on("Cannot read the backups in " + this, e);
        }
    }

    /** Opens the repository itself for reading; null if its folder does not exist yet. */
    public @Nullable Folder readIfExists() throws IOException {
        Path path = path();
        if (path != null) {
            return Files.isDirectory(path) ? new ReadOnlyFolder(path) : null;
        }
        return SiteRepositories.readOrCreate(location.text(), loader);
    }

    /**
     * Returns whether a local folder is read as the repository itself, rather than as a site. It is if it is missing or
     * has backup files, unless the caller names a shipped repository and the folder is also a site.
     */
    private boolean isReadDirectly(Path path, String shipped) throws IOException {
        if (!Files.isDirectory(path)) {
            return true;
        }
        boolean hasBackupFiles = SharedFiles.list(path).stream().anyMatch(BackupFile::isStored);
        return hasBackupFiles && (shipped.isEmpty() || !isSite());
    }

    private boolean isSite() {
        try (Standby site = site()) {
            return site != null;
        }
    }

    /** Opens this target as the site of a shipped store; null if it is a plain folder or repository. */
    public @Nullable Standby site() {
        Path path = path();
        try {
            if (path != null && !Files.isDirectory(path)) {
                return null;
            }
            return SiteRepositories.standby(location.text(), loader);
        } catch (IOException e) {
            throw StoreException.on("Cannot read the store that was shipped to " + this, e);
        }
    }

    /**
     * Locks the repository for writing, and creates it if necessary.
     *
     * @param knownId the id that the repository must have; empty to accept any
     */
    public BackupRepository write(@Nullable KeyProvider keys, InstantSource clock, Duration wait, String knownId) {
        return write(keys, clock, wait, knownId, UnaryOperator.identity());
    }

    /** Locks the repository for writing, and reads it through a view of its files. */
    public BackupRepository write(
            @Nullable KeyProvider keys,
            InstantSource clock,
            Duration wait,
            String knownId,
            UnaryOperator<Folder> view) {
        Path path = path();
        BackupRepository backups;
        try {
            if (path != null) { // Check this before anything is created below an empty mount point.
                BackupRepository.open(new ReadOnlyFolder(path), keys).expect(knownId);
            }
            backups = BackupRepository.open(
                    view.apply(path == null ? SiteRepositories.write(location.text(), loader, wait) : lock(path, wait)),
                    keys,
                    clock);
        } catch (IOException e) {
            throw StoreException.on("Cannot open the backups in " + this, e);
        } catch (StoreLockedException e) {
            throw new StoreException(
                    "The backups in " + this + " are locked by " + e.holder()
                            + ". Try again later; commands wait longer with --lock-wait.",
                    e);
        }
        try {
            backups.expect(knownId);
            return backups;
        } catch (RuntimeException e) {
            backups.close();
            throw e;
        }
    }

    private static Folder lock(Path path, Duration wait) throws IOException {
        IoThread.call(() -> {
            SharedFiles.createFolder(path.toAbsolutePath());
            return true;
        });
        for (long began = System.nanoTime(); ; LockSupport.parkNanos(POLL_NANOS)) {
            try {
                return DiskFolder.open(path);
            } catch (StoreLockedException e) {
                if (System.nanoTime() - began >= wait.toNanos()
                        || Thread.currentThread().isInterrupted()) {
                    throw e;
                }
            }
        }
    }

    @Override
    public String toString() {
        return location.toString();
    }
}
