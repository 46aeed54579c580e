package dev.reknit.runtime.store;

import java.nio.BufferOverflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Records that are written together, already in their on-disk format. {@link #begin} empties the batch, {@link #add}
 * fills it, and {@link #beginWriting} adds the checksums. {@link #cut} then returns its bytes in chunks, until {@link
 * #isWritten}. The number of a record is its position in the log or snapshot. Not thread-safe.
 *
 * <p>While the batch is filled, the buffer's position is the end of its records. While it is written, the position and
 * limit enclose the latest chunk.
 */
final class Batch {
    private static final int INITIAL_BYTES = 8 << 10;

    private final int salt;
    private final boolean encrypted;
    private final int maxRecordBytes;
    private final int maxReusedBytes;
    private final CRC32C scratch = new CRC32C();
    private ByteBuffer buffer;

    private long first;
    private long next;

    /** The end offset of the batch's bytes, while the batch is being written. */
    private int end;

    /** The number of the last record that was handed out for writing. */
    private long written;

    /**
     * Creates an empty batch.
     *
     * @param encrypted whether each record reserves space for {@link FileCipher}, which encrypts it before it is
     *     written
     * @param usualBytes the usual size of a batch; a buffer that has grown to more than twice that is not reused
     */
    Batch(int salt, boolean encrypted, int maxRecordBytes, int usualBytes) {
        this(salt, encrypted, maxRecordBytes, usualBytes, null);
    }

    /** Creates an empty batch that reuses a {@linkplain #release released} buffer, if one is given. */
    Batch(int salt, boolean encrypted, int maxRecordBytes, int usualBytes, @Nullable ByteBuffer used) {
        this.salt = salt;
        this.encrypted = encrypted;
        this.maxRecordBytes = maxRecordBytes;
        this.maxReusedBytes = Math.max(2 * usualBytes, INITIAL_BYTES);
        this.buffer = used == null ? ByteBuffer.allocateDirect(INITIAL_BYTES) : used.clear();
    }

    /** Returns the buffer for reuse. This batch must not be used afterwards. */
    ByteBuffer release() {
        ByteBuffer released = buffer;
        buffer = ByteBuffer.allocate(0);
        return released;
    }

    /**
     * Empties the batch. Its first record gets the given number. All earlier records will be durable before this batch
     * is written.
     */
    void begin(long sequence) {
        first = sequence;
        next = sequence;
        if (isOversized()) {
            try {
                buffer = ByteBuffer.allocateDirect(INITIAL_BYTES);
            } catch (OutOfMemoryError full) {
                // The large buffer serves once more.
            }
        }
        buffer.clear();
    }

    boolean isOversized() {
        return buffer.capacity() > maxReusedBytes;
    }

    /** Adds a record with unencoded data, and returns its number. */
    long add(int type, RecordWriter data) {
        return add(type, /* form= */ 0, data);
    }

    /**
     * Adds a record and returns its number. If the writer throws, nothing is added. If it overflows the buffer, it is
     * called again with a larger one. The form has the flags of {@link Frame} that say how the data is encoded.
     */
    long add(int type, int form, RecordWriter data) {
        int at = buffer.position();
        while (true) {
            try {
                encode(at, type, form, data);
                return next++;
            } catch (BufferOverflowException e) {
                grow(at);
            } catch (Throwable e) {
                buffer.position(at);
                throw e;
            }
        }
    }

    private void encode(int at, int type, int form, RecordWriter data) {
        boolean isEncrypted = encrypted && type != Frame.CLOSED;
        int start = at + Frame.HEADER + (isEncrypted ? FileCipher.NONCE : 0);
        if (buffer.capacity() < start) {
            throw new BufferOverflowException();
        }
        data.writeTo(buffer.position(start).order(ByteOrder.BIG_ENDIAN));
        int length = buffer.position() - start;
        if (length < 0 || buffer.limit() != buffer.capacity()) {
            buffer.limit(buffer.capacity());
            throw new IllegalStateException(
                    "The writer of a record has moved the buffer's position or limit before the record's start;"
                            + " it may only append.");
        }
        if (length > maxRecordBytes) {
            throw tooLong(length + " bytes");
        }
        // Reserve room for the authentication tag of an encrypted record, and for the padding.
        if (buffer.remaining() < FileCipher.TAG + Long.BYTES) {
            throw new BufferOverflowException();
        }
        if (isEncrypted) {
            buffer.position(buffer.position() + FileCipher.TAG);
        }
        int distanceToDurable = (int) (next - first) + 1; // All records before this batch will be durable.
        int endOfData = buffer.position();
        Frame.head(buffer, at, next, distanceToDurable, type, isEncrypted ? form | Frame.ENCRYPTED : form);
        // Zeroes the padding, for which the check above has reserved space.
        buffer.putLong(endOfData, 0).position(at + Frame.size(endOfData - at - Frame.HEADER));
    }

    private void grow(int at) {
        buffer.position(at);
        // If the largest allowed record would have fitted, a larger buffer does not help.
        int largestRecordBytes = Frame.size(maxRecordBytes + FileCipher.OVERHEAD) + Long.BYTES;
        if (buffer.capacity() - at > largestRecordBytes) {
            throw tooLong("more than " + maxRecordBytes + " bytes");
        }
        int needed = Math.addExact(buffer.capacity(), Math.max(buffer.capacity(), Frame.HEADER));
        buffer = (buffer.isDirect() ? ByteBuffer.allocateDirect(needed) : ByteBuffer.allocate(needed))
                .put(buffer.flip());
    }

    private IllegalArgumentException tooLong(String found) {
        return new IllegalArgumentException("A record of " + found + " does not fit in a segment; allowed: up to "
                + maxRecordBytes + ". Enlarge the segments (reknit.store.<name>.segmentBytes), or divide it.");
    }

    boolean isEmpty() {
        return next == first;
    }

    int bytes() {
        return buffer.position();
    }

    /** Returns the number of the first record, even if the batch is still empty. */
    long first() {
        return first;
    }

    /** Returns the number of the next record to be added. */
    long next() {
        return next;
    }

    /**
     * Prepares the batch for {@link #cut}. Checksums are computed here, so that appending threads do not wait for them.
     */
    void beginWriting() {
        end = buffer.position();
        buffer.order(ByteOrder.BIG_ENDIAN);
        for (int at = 0; at < end; at += Frame.size(Frame.length(buffer, at))) {
            Frame.sealAgain(buffer, at, salt, scratch); // Fills in the checksum, which add has left out.
        }
        buffer.position(0).limit(0);
        written = first - 1;
    }

    /**
     * Returns the next bytes to write: as many whole records as fit in the given space, between position and limit. The
     * buffer is empty if no record fits, or all have been written.
     */
    ByteBuffer cut(long room) {
        // The buffer's limit is the end of the previous chunk.
        int from = buffer.limit();
        buffer.limit(end);
        int to = from;
        if (end - from <= room) { // All remaining records fit, so the loop need not count them.
            to = end;
            written = next - 1;
        }
        while (to < end && to + Frame.size(Frame.length(buffer, to)) - from <= room) {
            to += Frame.size(Frame.length(buffer, to));
            written++;
        }
        return buffer.limit(to).position(from);
    }

    /** Returns again all bytes that {@link #cut} has returned. */
    ByteBuffer rewind() {
        return buffer.rewind();
    }

    /** Returns the number of the last record that {@link #cut} has returned. */
    long written() {
        return written;
    }

    boolean isWritten() {
        return buffer.limit() == end;
    }
}
