package dev.reknit.runtime.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.FutureTask;
import org.jspecify.annotations.Nullable;

/**
 * A window on a file that is read mostly forward. Another thread prefetches the next block, so that reading overlaps
 * with checking. If a record spans two blocks, its beginning is copied into space reserved in front of the prefetched
 * bytes. Not thread-safe.
 *
 * <p>The file is not memory-mapped, because truncating a mapped file would crash the process.
 */
final class ReadAheadBuffer {
    /** The default block size. */
    static final int BYTES = 1 << 20;

    /** The space reserved in front of a prefetched block, for the beginning of a record. */
    private static final int OVERLAP = 64 << 10;

    private final DataFile file;
    private final long end;
    private final int bytes;
    private ByteBuffer buffer;

    /** The buffer to reuse for the next prefetch. */
    private @Nullable ByteBuffer spare;

    private @Nullable Ahead ahead;

    /** The file offset of index 0 of the buffer. {@link #first} and {@link #loaded} bound the valid range. */
    private long start;

    private long first;
    private long loaded;

    /** A running prefetch of the next block, which is read into a buffer after the reserved space. */
    private record Ahead(ByteBuffer into, FutureTask<Integer> reading) {}

    /**
     * Creates an empty window.
     *
     * @param end the offset after the last byte to read; the file is at least that long
     * @param bytes the block size
     */
    ReadAheadBuffer(DataFile file, long end, int bytes) {
        this.file = file;
        this.end = end;
        this.bytes = (int) Math.min(bytes, end);
        this.buffer = allocate(this.bytes + overlap());
    }

    /** A small buffer is on the heap. Direct memory is freed late, so it would accumulate over many small reads. */
    private static ByteBuffer allocate(int capacity) {
        return capacity <= OVERLAP ? ByteBuffer.allocate(capacity) : ByteBuffer.allocateDirect(capacity);
    }

    /** Returns the number of bytes to reserve in front of a block; 0 if no block is prefetched. */
    private int overlap() {
        return bytes == BYTES && bytes < end ? OVERLAP : 0;
    }

    /**
     * Loads a range of the file into the buffer.
     *
     * @return the buffer index at which the range begins; -1 if the file ends before the range does
     */
    int load(long offset, long length) throws IOException {
        if (offset < first || offset + length > loaded) {
            if (offset + length > end) {
                return -1;
            }
            move(offset, (int) length);
        }
        return (int) (offset - start);
    }

    private void move(long offset, int length) throws IOException {
        Ahead taken = ahead;
        ahead = null;
        // Always wait for the prefetch, so that only one thread reads at a time.
        int read = taken == null ? 0 : IoThread.await(taken.reading);
        if (taken != null && offset >= first && loaded - offset <= OVERLAP && offset + length <= loaded + read) {
            takePrefetched(taken.into, read, offset);
        } else {
            refill(offset, length);
        }
        if (bytes == BYTES && loaded < end) {
            readAhead();
        }
    }

    /** Switches to the prefetched block. */
    private void takePrefetched(ByteBuffer next, int read, long offset) {
        int before = (int) Math.max(0, loaded - offset);
        int border = (int) (loaded - start);
        next.limit(OVERLAP + read)
                .position(OVERLAP - before)
                .put(buffer.limit(border).position(border - before));
        spare = buffer;
        buffer = next;
        start = loaded - OVERLAP;
        first = loaded - before;
        loaded += read;
    }

    private void readAhead() {
        long from = loaded;
        ByteBuffer into = spare == null ? ByteBuffer.allocateDirect(OVERLAP + bytes) : spare;
        into.clear().limit(OVERLAP + (int) Math.min(bytes, end - from)).position(OVERLAP);
        ahead = new Ahead(into, IoThread.begin(() -> file.read(from, into)));
    }

    private void refill(long offset, int length) throws IOException {
        if (buffer.capacity() < length) {
            buffer = allocate(length);
        }
        buffer.clear().limit((int) Math.min(buffer.capacity(), end - offset));
        int read = file.read(offset, buffer);
        if (read < length) {
            throw new IOException("the file has become shorter while it was read");
        }
        start = offset;
        first = offset;
        loaded = offset + read;
        buffer.limit(read);
    }

    /** Returns the buffer. Each {@link #load} may replace it. */
    ByteBuffer buffer() {
        return buffer;
    }

    long end() {
        return end;
    }
}
