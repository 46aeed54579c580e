package dev.reknit.runtime.store;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.internal.FileOperations;
import dev.reknit.runtime.internal.Locations;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * A folder on a disk, locked against other processes and other openers in this one. On POSIX systems, only the owner
 * can read its files. On a network file system, the lock and {@link #sync} are only as reliable as that file system.
 */
public final class DiskFolder implements Folder {
    private static final boolean POSIX =
            FileSystems.getDefault().supportedFileAttributeViews().contains("posix");
    private static final FileAttribute<?>[] OWNERS_FILE = ownersOnly("rw-------");
    private static final FileAttribute<?>[] OWNERS_FOLDER = ownersOnly("rwx------");

    private final Path path;
    private final FolderLock lock;
    /** Whether the warning that the file system cannot fsync a folder has been published. */
    private final AtomicBoolean reportedWeakSync = new AtomicBoolean();

    private volatile boolean waitsOutOutages;

    private DiskFolder(Path path, FolderLock lock) {
        this.path = path;
        this.lock = lock;
    }

    /**
     * Opens a folder, and creates it and its parents if necessary.
     *
     * @throws StoreLockedException if it is already open in this or another process, which the message names
     * @throws StoreException if it cannot be created, written or read; folders that were created remain
     * @throws IllegalArgumentException if the path was made from a URL or has an unresolved variable
     */
    public static DiskFolder open(Path folder) {
        Path path = Locations.path(folder);
        try {
            return IoThread.call(() -> {
                create(path.toAbsolutePath());
                Path real = path.toRealPath();
                return new DiskFolder(real, FolderLock.take(real));
            });
        } catch (StoreLockedException e) {
            throw new StoreLockedException(e);
        } catch (IOException e) {
            throw new StoreException("Cannot open the store in " + path + ": " + IoErrorAdvice.onFolder(e) + ".", e);
        }
    }

    /** Durably creates a folder and its missing parents. */
    static void create(Path path) throws IOException {
        if (Files.isDirectory(path)) {
            return;
        }
        Path parent = path.getParent();
        if (parent != null) {
            create(parent);
        }
        Files.createDirectory(path, OWNERS_FOLDER);
        FileOwners.handOver(path);
        if (parent != null) {
            sync(parent);
        }
    }

    /** Returns the real path. */
    public Path path() {
        return path;
    }

    @Override
    public DataFile create(String name) throws IOException {
        return channel(name, StandardOpenOption.CREATE_NEW, StandardOpenOption.READ, StandardOpenOption.WRITE);
    }

    @Override
    public DataFile open(String name) throws IOException {
        return channel(name, StandardOpenOption.READ, StandardOpenOption.WRITE);
    }

    private DataFile channel(String name, OpenOption... options) throws IOException {
        FileChannel channel = IoThread.call(() -> {
            lock.checkHeld();
            return openOwners(path.resolve(name), options);
        });
        return new DiskFile(channel, this, name);
    }

    /**
     * Opens a file for the application's threads, or returns null if they have to use an {@link IoThread}. On Windows,
     * an open {@code RandomAccessFile} would prevent the deletion of the folder.
     */
    @Nullable
    UninterruptibleFile openUninterruptible(String name) {
        if (!POSIX || !path.getFileSystem().equals(FileSystems.getDefault())) {
            return null;
        }
        try {
            lock.prepareDirectChecks();
            return new UninterruptibleFile(path.resolve(name));
        } catch (IOException | UnsupportedOperationException noFurtherDescriptor) {
            return null;
        }
    }

    void checkHeld() throws IOException {
        lock.checkHeld();
    }

    /**
     * Throws if this process no longer holds the folder. Runs after each fsync, because writes to the open files of a
     * deleted folder are lost although fsync succeeds, and because another process may have taken over the folder.
     */
    void checkStillOurs() throws IOException {
        lock.checkThere();
        lock.checkHeld();
    }

    /** Opens a file. On POSIX systems, a new file gets permissions for its owner only. */
    static FileChannel openOwners(Path file, OpenOption... options) throws IOException {
        Set<OpenOption> all = Set.of(options);
        boolean isNew = all.contains(StandardOpenOption.CREATE_NEW)
                || (all.contains(StandardOpenOption.CREATE) && Files.notExists(file));
        FileChannel channel = FileOperations.retryWhileInUse(file, () -> FileChannel.open(file, all, OWNERS_FILE));
        try {
            if (isNew) {
                FileOwners.handOver(file);
            }
            return channel;
        } catch (IOException e) {
            channel.close();
            FileOperations.deleteIfExists(file);
            throw e;
        }
    }

    @Override
    public void rename(String from, String to) throws IOException {
        IoThread.run(() -> {
            lock.checkHeld();
            FileOperations.rename(path.resolve(from), path.resolve(to));
        });
    }

    @Override
    public void delete(String name) throws IOException {
        IoThread.run(() -> {
            lock.checkHeld();
            FileOperations.delete(path.resolve(name));
        });
    }

    @Override
    public List<String> list() throws IOException {
        return IoThread.call(() -> {
            List<String> names = new ArrayList<>();
            try (DirectoryStream<Path> files = Files.newDirectoryStream(path)) {
                for (Path each : files) {
                    String name = each.getFileName().toString();
                    if (!Files.isDirectory(each) && !name.equals(FolderLock.NAME)) {
                        names.add(name);
                    }
                }
            } catch (DirectoryIteratorException failure) {
                throw failure.getCause();
            }
            Collections.sort(names);
            return List.copyOf(names);
        });
    }

    @Override
    public void sync() throws IOException {
        boolean done = IoThread.call(() -> {
            boolean forced = sync(path);
            checkStillOurs();
            return forced;
        });
        if (!done && !reportedWeakSync.getAndSet(true)) {
            Environment.current().publish(StoreCode.DIRECTORY_FSYNC_UNSUPPORTED.at(this));
        }
    }

    /** Fsyncs a folder. Returns false if the file system does not support that. */
    static boolean sync(Path folder) throws IOException {
        try (FileChannel channel = FileChannel.open(folder, StandardOpenOption.READ)) {
            return FolderSync.isDone(() -> channel.force(true));
        } catch (AccessDeniedException e) {
            if (POSIX) {
                throw e;
            }
            return true; // Windows cannot open folders; its file systems journal the entries.
        }
    }

    @Override
    public void close() throws IOException {
        IoThread.run(() -> lock.release());
    }

    @Override
    public String toString() {
        return path.toString();
    }

    private static FileAttribute<?>[] ownersOnly(String permissions) {
        return POSIX
                ? new FileAttribute<?>[] {
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions))
                }
                : new FileAttribute<?>[0];
    }

    /** Makes the log in this folder wait out a lack of space, descriptors or heap. A tool's log fails instead. */
    void waitOutOutages() {
        waitsOutOutages = true;
    }

    boolean waitsOutOutages() {
        return waitsOutOutages;
    }
}
