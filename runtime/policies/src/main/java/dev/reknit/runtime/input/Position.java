package dev.reknit.runtime.input;

import java.io.ByteArrayInputStream;
import java.io.CharArrayReader;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.io.Reader;
import java.io.StringReader;
import java.nio.Buffer;
import java.nio.channels.SeekableByteChannel;
import org.jspecify.annotations.Nullable;

/** The position that an argument had before the first attempt. */
interface Position {
    /** The read limit of a mark: how much a stream may have to buffer for another attempt. */
    int MAX_KEPT = 128 * 1024;

    /** Restores the position. Returns false if that is impossible, or cannot be verified. */
    boolean restore() throws IOException;

    /**
     * Returns the offset of an argument other than a buffer, and sets its mark if necessary. The offset of a file counts
     * from its start, and any other from the end. Returns -1 if the argument has no position that can be restored.
     */
    static long offsetOf(Object argument) throws IOException {
        // A subclass may have further state, such as a digest.
        Class<?> type = argument.getClass();
        if (type == ByteArrayInputStream.class) {
            return ((ByteArrayInputStream) argument).available();
        }
        if (type == StringReader.class || type == CharArrayReader.class) {
            ((Reader) argument).mark(0);
            return InText.remainingAtMark((Reader) argument);
        }
        SeekableByteChannel channel = channelOf(argument);
        if (channel != null) {
            return Thread.currentThread().isInterrupted() ? -1 : channel.position(); // That call would close it.
        }
        if (argument instanceof RandomAccessFile file) {
            return file.getFilePointer();
        }
        if (argument instanceof InputStream stream && stream.markSupported()) {
            stream.mark(MAX_KEPT);
            return stream.available();
        }
        return -1;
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
        if (argument instanceof RandomAccessFile file) {
            return new InFile(file, offset, size);
        }
        if (argument instanceof Reader reader) {
            return new InText(reader, offset);
        }
        return argument.getClass() == ByteArrayInputStream.class
                ? new InBytes((ByteArrayInputStream) argument, (int) offset)
                : new AtMark((InputStream) argument, (int) offset);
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

    /** The mark of a reader in memory. If an attempt has moved the mark, fewer characters remain. */
    record InText(Reader reader, long remaining) implements Position {
        static long remainingAtMark(Reader reader) throws IOException {
            reader.reset();
            long remaining = reader.skip(Integer.MAX_VALUE);
            reader.reset();
            return remaining;
        }

        @Override
        public boolean restore() throws IOException {
            return remainingAtMark(reader) == remaining;
        }
    }

    /** The mark of any other stream. Only the number of available bytes shows that no attempt has moved the mark. */
    record AtMark(InputStream stream, int available) implements Position {
        @Override
        public boolean restore() throws IOException {
            stream.reset();
            return available > 0 && stream.available() == available;
        }
    }
}
