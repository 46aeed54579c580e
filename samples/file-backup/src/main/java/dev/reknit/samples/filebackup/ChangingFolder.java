package dev.reknit.samples.filebackup;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import java.util.stream.Stream;

/** A folder in which a background thread continuously writes and deletes files. */
final class ChangingFolder implements AutoCloseable {
    private static final int FILES = 200;
    private static final int LONGEST = 100_000;

    private final Path folder;
    private final Random random = new Random(1);
    private final Thread writer = new Thread(this::write, "writer");
    private volatile boolean closed;

    /** Creates the folder and starts the writer thread. */
    ChangingFolder(Path folder) throws IOException {
        this.folder = Files.createDirectories(folder);
        for (int i = 0; i < 2 * FILES; i++) {
            change();
        }
        writer.start();
    }

    private void write() {
        try {
            while (!closed) {
                change();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private synchronized void change() throws IOException {
        Path file = folder.resolve("part-" + random.nextInt(5)).resolve("file-" + random.nextInt(FILES / 5));
        if (random.nextInt(4) == 0) {
            Files.deleteIfExists(file);
            return;
        }
        byte[] bytes = new byte[random.nextInt(LONGEST)];
        random.nextBytes(bytes);
        Files.createDirectories(file.getParent());
        Files.write(file, bytes);
    }

    /** A file operation. */
    interface Task<T> {
        T run() throws IOException;
    }

    /** Runs a task while the writer thread is paused. */
    synchronized <T> T still(Task<T> task) throws IOException {
        return task.run();
    }

    /** Makes a plain recursive copy, to compare restores with. */
    static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> all = Files.walk(from)) {
            for (Path each : all.toList()) {
                Files.copy(each, to.resolve(from.relativize(each)));
            }
        }
    }

    @Override
    public void close() {
        closed = true;
        boolean interrupted = false;
        while (writer.isAlive()) {
            try {
                writer.join();
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
