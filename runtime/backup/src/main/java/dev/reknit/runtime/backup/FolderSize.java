package dev.reknit.runtime.backup;

import dev.reknit.runtime.store.IoThread;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Sums the sizes of a folder's files in the background during the folder's first backup, to estimate the remaining
 * time. The scan starts after a delay, so short backups avoid it.
 */
final class FolderSize extends SimpleFileVisitor<Path> implements LongSupplier, AutoCloseable {
    private static final long DELAY_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final Path root;
    private final Predicate<Path> leftOut;
    private final long created = System.nanoTime();
    private boolean begun;
    private long sum;
    private volatile long total;
    private volatile boolean closed;

    FolderSize(Path root, Predicate<Path> leftOut) {
        this.root = root;
        this.leftOut = leftOut;
    }

    /** Returns the total size, or 0 until it is known. */
    @Override
    public long getAsLong() {
        if (!begun && System.nanoTime() - created > DELAY_NANOS) {
            begun = true;
            IoThread.create("reknit-backup-size", this::count).start();
        }
        return total;
    }

    private void count() {
        try {
            Files.walkFileTree(root, this);
            total = sum;
        } catch (IOException unreadable) {
            // The backup reports the failure, and continues without an estimate.
        }
    }

    @Override
    public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) {
        return !folder.equals(root) && leftOut.test(folder) ? FileVisitResult.SKIP_SUBTREE : FileVisitResult.CONTINUE;
    }

    @Override
    public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
        sum += attributes.isRegularFile() && !leftOut.test(file) ? attributes.size() : 0;
        return closed ? FileVisitResult.TERMINATE : FileVisitResult.CONTINUE;
    }

    @Override
    public FileVisitResult visitFileFailed(Path file, IOException failure) {
        return FileVisitResult.CONTINUE;
    }

    @Override
    public void close() {
        closed = true;
    }
}
