package dev.reknit.runtime.internal;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Renames, deletes and opens files with the same results on Windows as on POSIX systems.
 *
 * <p>Windows refuses to replace any open file, and to rename or delete a file that was opened without
 * {@code FILE_SHARE_DELETE}, as {@code java.io} does. Callers must therefore close their own handles first. Virus
 * scanners, sync clients and other readers close theirs soon, so a refused operation is retried for ten seconds. That is
 * safe because a refusal changes nothing. On other systems, each operation is attempted once.
 */
public final class FileOperations {
    private static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    /** An operation that has no effect if it fails. A write or an fsync is never such an operation. */
    @FunctionalInterface
    public interface Operation<T> {
        /** Attempts the operation. */
        T attempt() throws IOException;
    }

    private FileOperations() {}

    /** Atomically renames a file or folder, and replaces a file that has the new name. */
    public static void rename(Path from, Path to) throws IOException {
        clearReadOnly(to);
        retryWhileInUse(
                to, () -> Files.move(from, to, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING));
    }

    /** As {@link Files#delete}. */
    public static void delete(Path file) throws IOException {
        if (!deleteIfExists(file)) {
            throw new NoSuchFileException(file.toString());
        }
    }

    /** As {@link Files#deleteIfExists}. */
    public static boolean deleteIfExists(Path file) throws IOException {
        clearReadOnly(file);
        return retryWhileInUse(file, () -> Files.deleteIfExists(file));
    }

    /** Runs an operation on a file. Waits uninterruptibly, and preserves the interrupt status. */
    public static <T> T retryWhileInUse(Path file, Operation<T> operation) throws IOException {
        long start = System.nanoTime();
        boolean interrupted = false;
        try {
            while (true) {
                try {
                    return operation.attempt();
                } catch (IOException e) {
                    if (!OperatingSystem.IS_WINDOWS
                            || !mayBeInUse(file, e)
                            || System.nanoTime() - start > MAX_WAIT_NANOS) {
                        throw e;
                    }
                }
                LockSupport.parkNanos(PAUSE_NANOS);
                interrupted |= Thread.interrupted();
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /**
     * The JDK hides the error code. A sharing violation has no exception class of its own, and a file that is being
     * replaced or deleted is reported like a missing permission.
     */
    private static boolean mayBeInUse(Path file, IOException failure) {
        if (failure instanceof AccessDeniedException || failure instanceof FileNotFoundException) {
            Path folder = file.toAbsolutePath().getParent();
            return folder != null && Files.isWritable(folder) && !Files.isDirectory(file);
        }
        return failure.getClass() == FileSystemException.class;
    }

    /** Windows neither deletes nor replaces a read-only file. On POSIX systems, only the folder's permissions count. */
    private static void clearReadOnly(Path file) {
        if (OperatingSystem.IS_WINDOWS
                && file.getFileSystem().equals(FileSystems.getDefault())
                && !file.toFile().canWrite()
                && Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
            boolean _ = file.toFile().setWritable(true);
        }
    }
}
