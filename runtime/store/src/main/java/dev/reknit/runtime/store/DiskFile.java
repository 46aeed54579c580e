package dev.reknit.runtime.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

/**
 * A file on a disk.
 *
 * <p>A {@code FileChannel} closes when its thread is interrupted, so operations run on uninterruptible threads. A
 * {@code RandomAccessFile} stays open, but it also fsyncs the modification time, and copies through the heap.
 */
final class DiskFile implements DataFile {
    private final FileChannel channel;
    private final IoThread.Action beforeChange;
    private final IoThread.Action afterForce;

    /**
     * Wraps an open file.
     *
     * @param beforeChange runs before each write, and prevents the write if it throws
     * @param afterForce runs after each fsync, and fails the fsync if it throws
     */
    DiskFile(FileChannel channel, IoThread.Action beforeChange, IoThread.Action afterForce) {
        this.channel = channel;
        this.beforeChange = beforeChange;
        this.afterForce = afterForce;
    }

    @Override
    public void write(long position, ByteBuffer data) throws IOException {
        IoThread.run(() -> {
            beforeChange.run();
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

    @Override
    public void force(Runnable ending) throws IOException {
        IoThread.run(() -> {
            channel.force(false);
            ending.run();
            afterForce.run();
        });
    }

    @Override
    public void truncate(long size) throws IOException {
        IoThread.run(() -> {
            beforeChange.run();
            channel.truncate(size);
        });
    }

    @Override
    public long size() throws IOException {
        return IoThread.call(channel::size);
    }

    @Override
    public void close() throws IOException {
        IoThread.run(channel::close);
    }
}
