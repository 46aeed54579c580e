package dev.reknit.runtime.store;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Locks a folder through an operating system lock on a file in it. The file describes the holder. The lock ends with
 * the process, however the process exits, so it never becomes stale.
 *
 * <p>POSIX releases a process's lock as soon as the process closes any descriptor of the file, which happens when an
 * application copies its own store. Three more measures cover that case:
 *
 * <ul>
 *   <li>A process does not open the file again while it holds the lock ({@link #HELD}). If a copy of this class in
 *       another class loader does open it, that descriptor is never closed ({@link #UNCLOSABLE}).
 *   <li>The holder empties the file on release. A process that acquires the lock and finds another process named in the
 *       file checks whether that process is alive, and if so, does not take the folder. The file also records its own
 *       identity, so its contents are ignored in a copy of the folder.
 *   <li>A holder on another machine or in another container cannot be checked. The new process takes the folder and
 *       records itself in the file. The old holder detects the takeover before its next write, and again before it
 *       acknowledges anything ({@link #checkHeld}).
 * </ul>
 */
final class FolderLock {
    static final String NAME = "lock";

    private static final int MAX_TEXT_BYTES = 512;

    /** The locked byte is far beyond the end of the file, because Windows blocks reads of locked ranges. */
    private static final long LOCKED_BYTE = Long.MAX_VALUE - 1;

    /** The folders that this class has locked. */
    @GuardedBy("HELD")
    private static final Set<Path> HELD = new HashSet<>();

    /** Channels that must stay open, since closing them would release a lock of another class loader. */
    @GuardedBy("HELD")
    private static final List<FileChannel> UNCLOSABLE = new ArrayList<>();

    private final Path folder;
    private final FileChannel channel;
    private final FolderHolder holder;
    /** The description of this process, as it was written to the file. */
    private final ByteBuffer ownText;

    @GuardedBy("HELD")
    private boolean released;

    /** Reads the file on interruptible threads. Closing it would release the lock, so it is open until the release. */
    @GuardedBy("this")
    private @Nullable SeekingFile direct;

    @GuardedBy("this")
    private final ByteBuffer directText = ByteBuffer.allocate(MAX_TEXT_BYTES);

    private FolderLock(Path folder, FileChannel channel, FolderHolder holder) {
        this.folder = folder;
        this.channel = channel;
        this.holder = holder;
        this.ownText = StandardCharsets.UTF_8.encode(holder.text()).asReadOnlyBuffer();
    }

    /** Takes the lock of a folder, given by its real path, or throws {@link StoreLockedException}. */
    static FolderLock take(Path folder) throws IOException {
        synchronized (HELD) {
            if (HELD.contains(folder)) {
                throw heldHere(folder);
            }
            FileChannel channel = DiskFolder.openOwners(
                    folder.resolve(NAME), StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
            boolean isLocked = lock(channel, folder);
            FolderHolder before = FolderHolder.parse(read(channel));
            FolderHolder self = FolderHolder.ofThisProcess(identity(folder));
            if (!isLocked || before.isAliveBeside(self)) {
                channel.close();
                throw new StoreLockedException(
                        folder.toString(), before.isNobody() ? "another process" : before.process());
            }
            FolderLock lock = new FolderLock(folder, channel, self);
            try {
                channel.truncate(0);
                channel.write(lock.ownText.duplicate(), 0);
            } catch (IOException unwritten) {
                channel.close(); // Releases the lock, so that another attempt can succeed.
                throw unwritten;
            }
            HELD.add(folder);
            return lock;
        }
    }

    /** Describes the holder of a folder, given by its real path; null if the folder is free. Writes nothing. */
    static @Nullable String holder(Path folder) throws IOException {
        synchronized (HELD) {
            if (HELD.contains(folder)) {
                return "this process";
            }
            try (FileChannel channel = FileChannel.open(folder.resolve(NAME), StandardOpenOption.READ)) {
                @Nullable FileLock lock = channel.tryLock(LOCKED_BYTE, 1, /* shared= */ true);
                FolderHolder named = FolderHolder.parse(read(channel));
                if (lock != null && !named.isAliveBeside(FolderHolder.ofThisProcess(identity(folder)))) {
                    return null;
                }
                return named.isNobody() ? "another process" : named.process();
            } catch (NoSuchFileException neverOpened) {
                return null;
            }
        }
    }

    @GuardedBy("HELD")
    private static boolean lock(FileChannel channel, Path folder) throws IOException {
        try {
            @Nullable FileLock lock = channel.tryLock(LOCKED_BYTE, 1, /* shared= */ false);
            return lock != null;
        } catch (OverlappingFileLockException e) {
            UNCLOSABLE.add(channel);
            throw heldHere(folder);
        } catch (IOException e) {
            channel.close();
            throw e;
        }
    }

    private static StoreLockedException heldHere(Path folder) {
        return new StoreLockedException(
                folder.toString(),
                "this process, " + FolderHolder.ofThisProcess(null).process());
    }

    private static String read(FileChannel channel) throws IOException {
        return StandardCharsets.UTF_8.decode(bytes(channel)).toString();
    }

    private static ByteBuffer bytes(FileChannel channel) throws IOException {
        ByteBuffer text = ByteBuffer.allocate(MAX_TEXT_BYTES);
        channel.read(text, 0);
        return text.flip();
    }

    /**
     * Returns the file key of the lock file, or null on a system without file keys. Such systems do not release a lock
     * when another descriptor of the file is closed.
     */
    private static @Nullable String identity(Path folder) throws IOException {
        Object key = Files.readAttributes(folder.resolve(NAME), BasicFileAttributes.class)
                .fileKey();
        return key == null ? null : key.toString();
    }

    /** Allows {@link #checkHeld} on threads other than an {@link IoThread}. */
    synchronized void prepareDirectChecks() throws IOException {
        if (direct == null && channel.isOpen()) {
            direct = new SeekingFile(folder.resolve(NAME));
        }
    }

    /** Throws if another process has taken the folder. */
    void checkHeld() throws IOException {
        if (IoThread.isCurrent()) {
            checkHolder(bytes(channel));
            return;
        }
        synchronized (this) {
            Objects.requireNonNull(direct).read(0, directText.clear());
            checkHolder(directText.flip());
        }
    }

    private void checkHolder(ByteBuffer text) throws IOException {
        if (!text.equals(ownText)) {
            throw new IOException("the folder is open in another process now, "
                    + FolderHolder.parse(StandardCharsets.UTF_8.decode(text).toString())
                            .process() + ". This process had lost its lock, which happens if it reads the file " + NAME
                    + ", for example to copy the folder. Run only one of them");
        }
    }

    /**
     * Throws if the folder or its lock file was deleted or replaced, since another process could then take the folder
     * unnoticed.
     */
    void checkThere() throws IOException {
        try {
            if (Objects.equals(identity(folder), holder.file())) {
                return;
            }
        } catch (NoSuchFileException gone) {
            // A deleted file is handled like a replaced file: both throw below.
        }
        throw new NoSuchFileException(
                folder.toString(),
                null,
                "the folder, or the file " + NAME + " in it, was deleted or moved while the store was open");
    }

    /** Releases the lock. Idempotent. */
    synchronized void release() throws IOException {
        synchronized (HELD) {
            if (!released) {
                released = true;
                HELD.remove(folder);
                try (channel;
                        SeekingFile alsoClosed = direct) {
                    if (bytes(channel).equals(ownText)) {
                        channel.truncate(0);
                    }
                }
            }
        }
    }
}
