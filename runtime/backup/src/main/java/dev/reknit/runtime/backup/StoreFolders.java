package dev.reknit.runtime.backup;

import dev.reknit.runtime.store.BackupFile;
import dev.reknit.runtime.store.DiskFolder;
import dev.reknit.runtime.store.SharedFiles;
import dev.reknit.runtime.store.StoreLayout;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.function.Predicate;

/** Recognizes the folders of stores and repositories among the user's files. */
final class StoreFolders {

    private StoreFolders() {}

    /** Returns whether a folder holds a store or a repository; false if it cannot be read. */
    static boolean isOne(Path folder) {
        try {
            return Files.exists(folder.resolve(StoreLayout.LOCK))
                    && SharedFiles.list(folder).stream()
                            .anyMatch(each -> StoreLayout.isData(each) || BackupFile.isStored(each));
        } catch (IOException unreadable) {
            return false;
        }
    }

    /**
     * Returns whether a path is a file system's own {@code lost+found} folder, which is empty or unreadable for this
     * user.
     */
    static boolean isLostAndFound(Path path) {
        try {
            return path.endsWith(StoreLayout.LOST_AND_FOUND)
                    && Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)
                    && SharedFiles.list(path).isEmpty();
        } catch (IOException onlyForRoot) {
            return true;
        }
    }

    /**
     * Returns whether a file is the lock file of a store or repository. A process that holds the lock would lose it by
     * reading the file.
     */
    static boolean isLock(Path file) {
        return file.endsWith(StoreLayout.LOCK) && isOne(file.resolveSibling(""));
    }

    /**
     * Throws a {@link dev.reknit.runtime.store.StoreLockedException} if a process has a store or repository open below
     * a folder.
     */
    static void refuseOpen(Path root, Predicate<Path> spared) throws IOException {
        Files.walkFileTree(root, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) throws IOException {
                if (!spared.test(folder) && isOne(folder)) {
                    DiskFolder.open(folder).close();
                }
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFileFailed(Path file, IOException failure) {
                return FileVisitResult.CONTINUE;
            }
        });
    }
}
