package dev.reknit.runtime.input;

import java.io.ByteArrayInputStream;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.Buffer;
import java.nio.channels.SeekableByteChannel;
import org.jspecify.annotations.Nullable;

/** The position that an argument had before the first attempt. */
interface Position {
    /** Restores the position. Returns false if that is impossible, or cannot be verified. */
    boolean restore() throws IOException;

    /**
     * Returns the offset of an argument other than a buffer, without changing the argument. The offset of a file counts
     * from its start, and any other from the end. Returns -1 if only a mark could restore the position, since the
     * caller may have set one.
     */
    static long offsetOf(Object argument) throws IOException {
        // A subclass may have further state, such as a digest.
        if (argument.getClass() == ByteArrayInputStream.class) {
            return ((ByteArrayInputStream) argument).available();
        }
        SeekableByteChannel channel = channelOf(argument);
        if (channel != null) {
            return Thread.currentThread().isInterrupted() ? -1 : channel.position(); // That call would close it.
        }
        return argument instanceof RandomAccessFile file ? file.getFilePointer() : -1;
    }

    /** Returns the size of a file or channel; 0 for any other argument. */
    static long sizeOf(Object argument) throws IOException {
        SeekableByteChannel channel = channelOf(argument);
        if (channel != null) {
            return Thread.currentThread().isInterrupted() ? -1 : channel.size();
        }
        return argument instanceof RandomAccessFile file ? file.length() : 0;
    }

    /** Returns the position that {@link #offsetOf} and {@link #sizeOf} have described; null if either is negative. */
    static @Nullable Position of(Object argument, long offset, long size) {
        if (offset < 0 || size < 0) {
            return null;
        }
        SeekableByteChannel channel = channelOf(argument);
        if (channel != null) {
            return new InChannel(channel, offset, size);
        }
        return argument instanceof RandomAccessFile file
                ? new InFile(file, offset, size)
                : new InBytes((ByteArrayInputStream) argument, (int) offset);
    }

    private static @Nullable SeekableByteChannel channelOf(Object argument) {
        if (argument.getClass() == FileInputStream.class) {
            return ((FileInputStream) argument).getChannel();
        }
        return argument instanceof SeekableByteChannel channel ? channel : null;
    }

    /** The position and limit of a buffer. */
    record InBuffer(Buffer buffer, int position, int limit) implements Position {
        boolean hasMoved() {
            return buffer.position() != position || buffer.limit() != limit;
        }

        @Override
        public boolean restore() {
            buffer.limit(limit).position(position);
            return true;
        }
    }

    /** A position in a channel. If the size has changed, the next attempt would find, or leave, partial output. */
    record InChannel(SeekableByteChannel channel, long position, long size) implements Position {
        @Override
        public boolean restore() throws IOException {
            if (channel.size() != size) {
                return false;
            }
            channel.position(position);
            return true;
        }
    }

    /** As {@link InChannel}. The file's channel is not used, because an interrupt would close it. */
    record InFile(RandomAccessFile file, long position, long size) implements Position {
        @Override
        public boolean restore() throws IOException {
            if (file.length() != size) {
                return false;
            }
            file.seek(position);
            return true;
        }
    }

    /** A position in an array of bytes. The mark may lie before it, or an attempt may have moved the mark. */
    record InBytes(ByteArrayInputStream stream, int remaining) implements Position {
        @Override
        public boolean restore() {
            stream.reset();
            int excess = stream.available() - remaining;
            return excess >= 0 && stream.skip(excess) == excess;
        }
    }
}
