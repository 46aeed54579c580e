package dev.reknit.runtime.store;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.Closeable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Writes and fsyncs a disk file on an application's thread, through descriptors that an interrupt does not close. It
 * needs two: a {@code RandomAccessFile} would also fsync the modification time, and an {@code AsynchronousFileChannel}
 * would write on another thread.
 *
 * <p>The JDK guarantees {@code force} only for changes that were made through the same channel. This class assumes that
 * it covers the whole file, as the {@code fdatasync} that OpenJDK calls does.
 */
final class UninterruptibleFile implements Closeable {
    private final AsynchronousFileChannel fsyncs;
    private final RandomAccessFile writes;

    @GuardedBy("this")
    private byte[] copy = {};

    UninterruptibleFile(Path file) throws IOException {
        // Opened first, because a RandomAccessFile would create a missing file.
        fsyncs = AsynchronousFileChannel.open(file, StandardOpenOption.WRITE);
        try {
            writes = new RandomAccessFile(file.toFile(), "rw");
        } catch (IOException e) {
            fsyncs.close();
            throw e;
        }
    }

    synchronized void write(long position, ByteBuffer data) throws IOException {
        int length = data.remaining();
        if (copy.length < length) {
            copy = new byte[length];
        }
        data.get(copy, 0, length);
        writes.seek(position);
        writes.write(copy, 0, length);
    }

    void force() throws IOException {
        fsyncs.force(false);
    }

    @Override
    public void close() throws IOException {
        try (fsyncs) {
            writes.close();
        }
    }
}
