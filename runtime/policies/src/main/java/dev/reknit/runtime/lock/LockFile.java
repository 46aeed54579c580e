package dev.reknit.runtime.lock;

import dev.reknit.runtime.internal.FileOperations;
import dev.reknit.runtime.internal.OperatingSystem;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashSet;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * An open lock file. Its lines are the last fencing token, which rises with each holder, the holder's process id, and
 * the end of a minimum hold time; the last two are optional.
 *
 * <p>A process can open a file just before the file is deleted, and lock it afterwards. A deleted file therefore
 * contains a tombstone, which tells that process to open the path again. Earlier versions fail to parse the tombstone,
 * and so also try again.
 */
final class LockFile implements AutoCloseable {
    /**
     * The files that this process has open. No file is opened twice, because closing any descriptor of a file releases
     * the process's lock on that file.
     */
    private static final Set<Path> OPEN = new HashSet<>();

    private static final String TOMBSTONE = "deleted ";
    private static final Pattern CONTENT =
            Pattern.compile("([0-9]{1,18})\n(?:process ([0-9]{1,18})\n)?(?:until ([0-9]{1,18})\n)?");
    private static final int TRIES = 20;

    /** The position of the lock. It lies beyond the content, which other processes must be able to read. */
    private static final long LOCKED_BYTE = Long.MAX_VALUE - 1;

    private final Path path;
    private RandomAccessFile file;
    private Content content = Content.of("");

    /** The parsed lines of a lock file. The value of a missing line is 0. */
    record Content(long token, long process, long untilMillis) {
        static Content of(String text) {
            Matcher lines = CONTENT.matcher(text);
            return lines.lookingAt()
                    ? new Content(number(lines, 1), number(lines, 2), number(lines, 3))
                    : new Content(0, 0, 0);
        }

        private static long number(Matcher lines, int group) {
            return lines.group(group) == null ? 0 : Long.parseLong(lines.group(group));
        }

        boolean isOnHold() {
            return untilMillis > System.currentTimeMillis();
        }

        boolean mayBeDeleted(long maxToken) {
            return !isOnHold() && token <= maxToken;
        }

        String text() {
            return token + "\n" + (process == 0 ? "" : "process " + process + "\n")
                    + (untilMillis == 0 ? "" : "until " + untilMillis + "\n");
        }
    }

    private LockFile(Path path) throws IOException {
        this.path = path;
        this.file = openFile(path);
    }

    private static RandomAccessFile openFile(Path path) throws IOException {
        return FileOperations.retryWhileInUse(path, () -> new RandomAccessFile(path.toFile(), "rw"));
    }

    /** Opens or creates a file. Returns null if this process has it open already. */
    static @Nullable LockFile open(Path path) throws IOException {
        synchronized (OPEN) {
            LockFile opened = OPEN.contains(path) ? null : new LockFile(path);
            OPEN.add(path);
            return opened;
        }
    }

    /** Reads a file without locking it. A file that is missing, or open in this process, is treated as empty. */
    static Content peek(Path path) throws IOException {
        synchronized (OPEN) {
            if (OPEN.contains(path)) {
                return Content.of("");
            }
            try {
                return Content.of(FileOperations.retryWhileInUse(
                        path, () -> Files.readString(path, StandardCharsets.ISO_8859_1)));
            } catch (NoSuchFileException deleted) {
                return Content.of("");
            }
        }
    }

    /**
     * Deletes a file if it is free. One process at a time may call this.
     *
     * @param maxToken the highest token that the caller has recorded elsewhere; a file with a higher one is kept
     */
    static void deleteIfFree(Path path, long maxToken) throws IOException {
        synchronized (OPEN) {
            if (OperatingSystem.IS_WINDOWS) {
                deleteUnlessOpen(path, maxToken);
                return;
            }
            try (LockFile open = open(path)) {
                if (open != null && open.tryLock() && open.content.mayBeDeleted(maxToken)) {
                    open.writeText(TOMBSTONE + UUID.randomUUID() + "\n");
                    try {
                        Files.delete(path);
                    } catch (IOException notWhileOpen) { // Some network file systems cannot delete an open file.
                        open.write(open.content, /* durably= */ false);
                        throw notWhileOpen;
                    }
                }
            }
        }
    }

    /**
     * Windows can delete a file that a channel has open, but not one that a {@link RandomAccessFile} has open. The
     * deletion therefore fails, and changes nothing, while any process is about to lock the file.
     */
    private static void deleteUnlessOpen(Path path, long maxToken) throws IOException {
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.WRITE)) {
            if (!OPEN.contains(path) && channel.tryLock(LOCKED_BYTE, 1, false) != null) {
                Content content = peek(path);
                if (content.mayBeDeleted(maxToken)) {
                    Files.delete(path);
                    // The tombstone is written last here, so that a failed deletion leaves the content intact.
                    channel.write(StandardCharsets.ISO_8859_1.encode(TOMBSTONE + UUID.randomUUID() + "\n"));
                }
            }
        } catch (FileSystemException | OverlappingFileLockException inUse) {
            // The file is left for the next sweep.
        }
    }

    /**
     * Locks the file, reads its {@link #content}, and returns whether it got the lock. Tries again, a limited number of
     * times, if the file was deleted meanwhile, or is locked but names no holder.
     */
    boolean tryLock() throws IOException {
        String previousTombstone = "";
        for (int i = 0; i < TRIES; i++) {
            // Lock before reading. Otherwise another process could acquire and release the lock after the token was
            // read.
            boolean locked = lock();
            String text = read();
            content = Content.of(text);
            if (locked) {
                // If the reopened file contains the same tombstone, a crash has interrupted its deletion, and the file
                // can be used.
                boolean isDeleted = text.startsWith(TOMBSTONE) && !text.equals(previousTombstone);
                if (!isDeleted) {
                    return true;
                }
                previousTombstone = text;
                file.close();
                file = openFile(path);
            } else if (content.process() != 0) {
                return false;
            } else {
                // The file names no holder, so a sweep may be holding the lock briefly. Wait and try again.
                LockSupport.parkNanos(1_000_000);
            }
        }
        return false;
    }

    private boolean lock() throws IOException {
        try {
            return file.getChannel().tryLock(LOCKED_BYTE, 1, false) != null;
        } catch (OverlappingFileLockException byAnotherClassLoader) {
            return false;
        }
    }

    private String read() throws IOException {
        byte[] text = new byte[128];
        file.seek(0);
        return new String(text, 0, Math.max(0, file.read(text)), StandardCharsets.ISO_8859_1);
    }

    synchronized Content content() {
        return content;
    }

    synchronized void write(Content next, boolean durably) throws IOException {
        writeText(next.text());
        content = next;
        if (durably) {
            file.getFD().sync();
        }
    }

    private void writeText(String text) throws IOException {
        file.seek(0);
        file.write(text.getBytes(StandardCharsets.ISO_8859_1));
        file.setLength(text.length());
    }

    @Override
    public void close() throws IOException {
        synchronized (OPEN) {
            OPEN.remove(path);
            file.close();
        }
    }
}
