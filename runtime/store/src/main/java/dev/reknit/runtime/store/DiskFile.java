package dev.reknit.runtime.store;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A file on a disk.
 *
 * <p>A {@code FileChannel} closes when its thread is interrupted, so operations run on uninterruptible threads. The
 * exception is a caller's own commit to the journal, which uses an {@link UninterruptibleFile}.
 */
final class DiskFile implements DataFile {
    private final FileChannel channel;
    private final @Nullable DiskFolder folder;

    /**
     * The name by which {@link #prepareDirectCommits} opens the file a second time. Null after its first call, because
     * the name may later belong to another file.
     */
    @GuardedBy("this")
    private @Nullable String nameToReopen;

    /** The file for a caller's own, <em>direct</em> commits; null unless they are prepared and possible. */
    private volatile @Nullable UninterruptibleFile direct;

    /**
     * Wraps an open file.
     *
     * @param folder whose lock is verified before each write and after each fsync; null for a file that is only read
     */
    DiskFile(FileChannel channel, @Nullable DiskFolder folder, String name) {
        this.channel = channel;
        this.folder = folder;
        this.nameToReopen = name;
    }

    @Override
    public synchronized boolean prepareDirectCommits() {
        if (nameToReopen != null) {
            direct = lockedFolder().openUninterruptible(nameToReopen);
            nameToReopen = null;
        }
        return direct != null;
    }

    private DiskFolder lockedFolder() {
        return Objects.requireNonNull(folder, "the file is read-only");
    }

    @Override
    public void write(long position, ByteBuffer data) throws IOException {
        if (direct != null && !IoThread.isCurrent()) {
            lockedFolder().checkHeld();
            direct.write(position, data);
            return;
        }
        IoThread.run(() -> {
            lockedFolder().checkHeld();
            long at = position;
            while (data.hasRemaining()) {
                at += channel.write(data, at);
            }
        });
    }

    @Override
    public int read(long position, ByteBuffer into) throws IOException {
        return IoThread.call(() -> {
            int read = 0;
            while (into.hasRemaining()) {
                int more = channel.read(into, position + read);
                if (more < 0) {
                    break;
                }
                read += more;
            }
            return read;
        });
    }

    /** Fsyncs the file, but not its modification time, which would cost a second write. */
    @Override
    public void force() throws IOException {
        force(() -> {});
    }

    /** Runs {@code ending}, a mere hint that the fsync is over, unless the caller commits directly. */
    @Override
    public void force(Runnable ending) throws IOException {
        if (direct != null && !IoThread.isCurrent()) {
            direct.force();
            lockedFolder().checkStillOurs();
            return;
        }
        IoThread.run(() -> {
            channel.force(false);
            ending.run();
            lockedFolder().checkStillOurs();
        });
    }

    @Override
    public void truncate(long size) throws IOException {
        IoThread.run(() -> {
            lockedFolder().checkHeld();
            channel.truncate(size);
        });
    }

    @Override
    public long size() throws IOException {
        return IoThread.call(channel::size);
    }

    @Override
    public void close() throws IOException {
        try (UninterruptibleFile alsoClosed = direct) {
            IoThread.run(channel::close);
        }
    }
}
