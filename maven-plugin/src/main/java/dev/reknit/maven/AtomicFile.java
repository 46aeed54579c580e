package dev.reknit.maven;

import dev.reknit.runtime.internal.FileOperations;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import org.jspecify.annotations.Nullable;

/**
 * Writes files atomically, through a temporary file in the same directory. A concurrent reader, or the build after a
 * killed one, sees either the old or the new content.
 */
final class AtomicFile {
    /** The suffix of temporary files. A leftover file comes from a build that was killed. */
    static final String UNFINISHED = ".reknit-part";

    private AtomicFile() {}

    static void write(Path file, byte[] content) throws IOException {
        write(file, content, null);
    }

    /** Writes a file, and sets its modification time unless {@code modified} is null. */
    static void write(Path file, byte[] content, @Nullable FileTime modified) throws IOException {
        Files.createDirectories(file.toAbsolutePath().getParent());
        Path part = file.resolveSibling(file.getFileName() + UNFINISHED);
        try {
            Files.write(part, content);
            if (modified != null) {
                Files.setLastModifiedTime(part, modified);
            }
            replace(part, file);
        } finally {
            FileOperations.deleteIfExists(part);
        }
    }

    /** Writes a text file unless it has that content already. */
    static void writeIfDifferent(Path file, String text) throws IOException {
        if (!Files.exists(file) || !Files.readString(file).equals(text)) {
            write(file, text.getBytes(StandardCharsets.UTF_8));
        }
    }

    private static void replace(Path part, Path file) throws IOException {
        try {
            FileOperations.rename(part, file);
        } catch (AtomicMoveNotSupportedException unsupported) {
            Files.move(part, file, StandardCopyOption.REPLACE_EXISTING);
        }
    }
}
