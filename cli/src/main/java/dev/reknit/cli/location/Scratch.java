package dev.reknit.cli.location;

import dev.reknit.runtime.internal.FileOperations;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import org.jspecify.annotations.Nullable;

/** Folders that a command makes for itself. */
public final class Scratch {
    private Scratch() {}

    @FunctionalInterface
    public interface Work {
        void run(Path folder) throws IOException;
    }

    /** Runs the work with a private temporary path that does not exist yet, and deletes that path afterwards. */
    public static void with(Work work) throws IOException {
        Path above = Files.createTempDirectory("reknit-restore");
        try {
            work.run(above.resolve("restored"));
        } finally {
            delete(above);
        }
    }

    /**
     * Deletes a folder and its contents. Directories are made writable first, because their owner may lack write
     * permission.
     */
    public static void delete(Path folder) throws IOException {
        Files.walkFileTree(folder, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path path, BasicFileAttributes attributes) {
                boolean _ = path.toFile().setWritable(true, true);
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path path, BasicFileAttributes attributes) throws IOException {
                FileOperations.delete(path);
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult postVisitDirectory(Path path, @Nullable IOException failure) throws IOException {
                if (failure != null) {
                    throw failure;
                }
                FileOperations.delete(path);
                return FileVisitResult.CONTINUE;
            }
        });
    }
}
