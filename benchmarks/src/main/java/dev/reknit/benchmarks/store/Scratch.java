package dev.reknit.benchmarks.store;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Scratch folders on the project's disk. The system's temporary folder is often in memory, where fsync does nothing.
 */
public final class Scratch {
    private static final Path ROOT = Path.of("target", "store");

    private Scratch() {}

    /** A new empty folder. */
    public static Path folder() throws IOException {
        return Files.createTempDirectory(Files.createDirectories(ROOT), "run");
    }

    /** Deletes a folder and its contents, if the folder exists. */
    public static void delete(Path folder) throws IOException {
        if (Files.exists(folder)) {
            for (Path each : contents(folder)) {
                Files.delete(each);
            }
        }
    }

    private static List<Path> contents(Path folder) throws IOException {
        try (Stream<Path> found = Files.walk(folder)) {
            return found.sorted(Comparator.reverseOrder()).toList();
        }
    }

    /** Evicts the files from the page cache, if {@code dd} supports that. */
    public static void chill(Path folder) throws IOException {
        for (Path each : contents(folder)) {
            if (Files.isRegularFile(each)) {
                chillFile(each);
            }
        }
    }

    private static void chillFile(Path file) throws IOException {
        Process dd = new ProcessBuilder("dd", "if=" + file, "iflag=nocache", "count=0")
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        try {
            if (dd.waitFor() != 0) {
                throw new IOException("dd has not dropped " + file + " from memory");
            }
        } catch (InterruptedException e) {
            throw new InterruptedIOException("dd " + file);
        }
    }
}
