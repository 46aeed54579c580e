package dev.reknit.runtime.backup;

import dev.reknit.runtime.store.DiskFolder;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Folders of stores and of backups among the user's files. */
final class StoreFolders {
    private static final String LOCK = "lock";
    private static final Pattern KEPT = Pattern.compile("\\d{20}\\.(log|pack|backup|backup\\.deleted)");

    private StoreFolders() {}

    static boolean isOne(Path folder) {
        String[] names =
                folder.resolve(LOCK).toFile().exists() ? folder.toFile().list() : null;
        return names != null && Stream.of(names).anyMatch(KEPT.asMatchPredicate());
    }

    /** Whether a file is the lock of one. A process that has the lock loses it by reading the file. */
    static boolean isLock(Path file) {
        return file.endsWith(LOCK) && isOne(file.resolveSibling(""));
    }

    /** Throws a {@link dev.reknit.runtime.store.StoreLockedException} if a program has one open that is within a folder. */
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
