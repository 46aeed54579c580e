package dev.reknit.runtime.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over the records in one file, whose stored form {@link Frame} describes. {@link #next} advances to a record,
 * which the accessors then describe. When it returns false, {@link #rest} classifies the remaining bytes, and {@link
 * #nextIntact} can skip damage. The <i>sequence</i> of a record is its number. Each record also names the last one that
 * was durable when it was written ({@link Frame#safe}). Not thread-safe.
 *
 * <p>Every search loads its candidates with {@link #stands}, which replaces the current record. So the accessors are
 * valid only after {@code next} or {@code nextIntact} has returned true.
 */
final class Frames {
    private static final ByteBuffer ZEROS = ByteBuffer.allocateDirect(4 << 10);

    private final ReadAheadBuffer window;
    private final int salt;
    private final CRC32C scratch = new CRC32C();

    private long nextOffset;
    private long nextSequence;
    /** The index in the buffer of the record that {@link #stands} has loaded last. */
    private int recordIndex;

    private int dataLength;

    /** The window's buffer, and a second view of it whose position and limit may be changed freely. */
    private ByteBuffer buffer;

    private ByteBuffer view;

    /** Starts after the file header, at the record with the given number. */
    Frames(DataFile file, long end, long id, long first) {
        this(file, end, id, first, ReadAheadBuffer.BYTES);
    }

    /** As the other constructor, with a read-ahead of the given size. A larger record is still read at once. */
    Frames(DataFile file, long end, long id, long first, int bytes) {
        window = new ReadAheadBuffer(file, end, bytes);
        buffer = window.buffer();
        view = buffer.duplicate();
        salt = Frame.salt(id);
        nextOffset = FileHeader.BYTES;
        nextSequence = first;
    }

    /**
     * Advances to the next record. Returns false, and does not advance, if no valid record with the next number
     * follows.
     */
    boolean next() throws IOException {
        if (!stands(nextOffset) || Frame.sequence(buffer, recordIndex) != nextSequence) {
            return false;
        }
        nextOffset += Frame.size(dataLength);
        nextSequence++;
        return true;
    }

    /** Advances to the next valid record with a number below a limit, skipping any damage. */
    boolean nextIntact(long limit) throws IOException {
        for (long offset = nextOffset; offset >= 0; offset = nextNonZero(offset + Long.BYTES)) {
            int header = load(offset, Frame.HEADER);
            long sequence = header < 0 ? 0 : Frame.sequence(buffer, header);
            if (sequence < limit && isPlausible(sequence) && stands(offset)) {
                skipTo(offset + Frame.size(dataLength), sequence + 1);
                return true;
            }
        }
        return false;
    }

    /** Continues at a record whose offset and number are known. */
    void skipTo(long offset, long sequence) {
        nextOffset = offset;
        nextSequence = sequence;
    }

    /** Returns the number of the record that {@link #next} expects. */
    long nextSequence() {
        return nextSequence;
    }

    /** Returns the file offset of the next record. */
    long nextOffset() {
        return nextOffset;
    }

    // ---- the current record

    int type() {
        return Frame.type(buffer, recordIndex);
    }

    /** Returns whether the current record is the placeholder that a repair writes for a lost one. */
    boolean isLost() {
        return type() == Frame.CLOSED && Frame.form(buffer, recordIndex) == Frame.LOST;
    }

    /** Returns the decrypted and decompressed data. Valid until the next call of this method or of {@link #next}. */
    ByteBuffer data(Contents contents) throws Contents.AlteredException {
        return contents.of(nextSequence - 1, type(), Frame.form(buffer, recordIndex), data());
    }

    private ByteBuffer data() {
        int start = recordIndex + Frame.HEADER;
        return view.limit(start + dataLength).position(start).order(ByteOrder.BIG_ENDIAN);
    }

    /**
     * Returns the record as stored, without its padding. Valid until the next call of this method, {@link #data} or
     * {@link #next}.
     */
    ByteBuffer stored() {
        return view.limit(recordIndex + Frame.HEADER + dataLength).position(recordIndex);
    }

    /** Returns the distance to the last record that was known to be durable when the current one was written. */
    int place() {
        return (int) (nextSequence - 1 - Frame.safe(buffer, recordIndex));
    }

    /** Returns whether all earlier records were durable when the current one was written. */
    boolean beginsBatch() {
        long current = nextSequence - 1;
        return Frame.safe(buffer, recordIndex) == current - 1;
    }

    // ---- the bytes after the last valid record

    /** Returns whether all bytes after the last record are 0. */
    boolean endsInZeros() throws IOException {
        return nextNonZero(nextOffset) < 0;
    }

    /**
     * Classifies any non-zero bytes after the last valid record: either a torn last batch, or damage followed by
     * durable records. {@link Frame} explains the difference.
     */
    @Nullable
    Flaw rest(String file) throws IOException {
        // A record may begin at any non-zero word. If none proves damage, the words are a torn write.
        long nonZeroEnd = nextOffset;
        for (long offset = nextNonZero(nextOffset); offset >= 0; offset = nextNonZero(nonZeroEnd)) {
            nonZeroEnd = offset + Long.BYTES;
            if (provesNextWasDurable(offset)) {
                return damage(file, offset);
            }
        }
        return nonZeroEnd == nextOffset
                ? null
                : Flaw.torn(
                        file,
                        nextOffset,
                        "the last write was torn: " + (nonZeroEnd - nextOffset) + " bytes from record " + nextSequence
                                + " on, which were never acknowledged as durable");
    }

    /** Returns whether an offset holds a record that was written after the missing next record had become durable. */
    private boolean provesNextWasDurable(long offset) throws IOException {
        int header = load(offset, Frame.HEADER);
        if (header < 0) {
            return false;
        }
        return isPlausible(Frame.sequence(buffer, header))
                && stands(offset)
                && Frame.safe(buffer, recordIndex) >= nextSequence;
    }

    private Flaw damage(String file, long offset) {
        return Flaw.damaged(
                file,
                nextOffset,
                "record " + nextSequence + " is not valid, and record " + Frame.sequence(buffer, recordIndex)
                        + " at byte " + offset + " shows that it had been fsynced");
    }

    // ---- probing the file

    /**
     * Returns whether a number is possible for a record after a gap: the file cannot have more records than headers fit
     * into it. Callers test this before the checksum.
     */
    private boolean isPlausible(long sequence) {
        return sequence >= nextSequence && sequence - nextSequence <= window.end() / Frame.HEADER;
    }

    /** Loads the record at an offset as the current one, and returns whether a valid record stands there. */
    private boolean stands(long offset) throws IOException {
        int header = load(offset, Frame.HEADER);
        if (header < 0 || Frame.type(buffer, header) == 0) {
            return false;
        }
        int statedLength = Frame.length(buffer, header);
        if (statedLength < 0 || statedLength > window.end() - offset - Frame.HEADER) {
            return false;
        }
        recordIndex = load(offset, Frame.HEADER + statedLength);
        dataLength = statedLength;
        return Frame.holds(view, recordIndex, salt, scratch); // Verifies the checksum.
    }

    /** Buffers a range of the file, and returns its index in the buffer; negative if it extends beyond the end. */
    private int load(long offset, int bytes) throws IOException {
        int index = window.load(offset, bytes);
        if (buffer != window.buffer()) {
            buffer = window.buffer();
            view = buffer.duplicate();
        }
        return index;
    }

    /** Returns the offset of the first non-zero 8-byte word at or after an offset; -1 if there is none. */
    private long nextNonZero(long from) throws IOException {
        long offset = from;
        while (offset + Long.BYTES <= window.end()) {
            int index = load(offset, Long.BYTES);
            int bytes = Math.min(ZEROS.capacity(), buffer.limit() - index) & -Long.BYTES; // Rounds down to whole words.
            int mismatch = buffer.slice(index, bytes).mismatch(ZEROS.slice(0, bytes));
            if (mismatch >= 0) {
                return offset + (mismatch & -Long.BYTES);
            }
            offset += bytes;
        }
        return -1;
    }
}
