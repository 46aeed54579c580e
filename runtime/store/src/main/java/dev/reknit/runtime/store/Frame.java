package dev.reknit.runtime.store;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32C;

/**
 * The layout of one record in a file. Big-endian, aligned to 8 bytes:
 *
 * <pre>
 *  0  4  checksum: CRC32C of bytes 4 to the end of the data, xor the salt of the file
 *  4  4  length of the data in bytes
 *  8  8  sequence number; one more than that of the previous record
 * 16  4  place: the distance to the last record that was known to be durable when this one was written
 * 20  1  type, never 0
 * 21  1  form of the data: 1 if it is encrypted, 2 if it is compressed, 3 if it was compressed and then encrypted
 * 22  2  0
 * 24     the data, then 0 to 7 bytes of 0
 * </pre>
 *
 * <p>The place distinguishes a torn write from damage. Only one batch is in flight at a time, and all earlier batches
 * are fsynced before it is written. If a record is missing and a later one exists, there are two cases. Either both were
 * in the batch that a crash interrupted, and neither was acknowledged; or the place of the later one shows that the
 * missing one was durable, which is damage. (PostgreSQL and RocksDB stop at the first invalid record in both cases.)
 *
 * <p>The salt derives from the file's random id, so records of another store that are embedded in the data are not
 * mistaken for records of this one.
 */
final class Frame {
    static final int HEADER = 24;

    /** The type of the mark that ends a cleanly closed log. All records before it are durable. */
    static final int CLOSED = 255;

    /** The flags for the form of a record's data: see {@link FileCipher} and {@link Packer}. */
    static final int ENCRYPTED = 1;

    static final int COMPRESSED = 2;

    /** Used instead of {@link #COMPRESSED} in backups of folders. */
    static final int ZSTANDARD = 4;

    /** The form of a {@link #CLOSED} mark that replaces an unreadable record. */
    static final int LOST = 64;

    private static final int CHECKSUM = 0;
    private static final int LENGTH = 4;
    private static final int SEQUENCE = 8;
    private static final int PLACE = 16;
    private static final int TYPE = 20;
    private static final int FORM = 21;

    private Frame() {}

    /** Throws IllegalArgumentException if a caller's record cannot have the type. */
    static void checkType(int type) {
        if (type < 1 || type >= CLOSED) {
            throw new IllegalArgumentException("type " + type + "; allowed: 1 to " + (CLOSED - 1));
        }
    }

    /** Returns the size of a record with the given length of data. */
    static int size(int length) {
        return HEADER + ((length + 7) & -8);
    }

    /** Returns the checksum salt for the records in files with this id. */
    static int salt(long id) {
        CRC32C checksum = new CRC32C();
        checksum.update(ByteBuffer.allocate(Long.BYTES).putLong(0, id));
        return (int) checksum.getValue();
    }

    /**
     * Completes a record whose data is already in the buffer, from {@code at + HEADER} to the buffer's position. Moves
     * the position to the end of the record, and leaves the limit unchanged.
     */
    static void seal(
            ByteBuffer buffer, int at, long sequence, int place, int type, int form, int salt, CRC32C scratch) {
        int end = buffer.position();
        head(buffer, at, sequence, place, type, form);
        sealAgain(buffer, at, salt, scratch);
        buffer.position(end);
        while ((buffer.position() - at) % 8 != 0) {
            buffer.put((byte) 0);
        }
    }

    /**
     * Writes the header of a record, except for the checksum. The record's data must already be in the buffer, and end
     * at the buffer's position.
     */
    static void head(ByteBuffer buffer, int at, long sequence, int place, int type, int form) {
        buffer.order(ByteOrder.BIG_ENDIAN)
                .putInt(at + LENGTH, buffer.position() - at - HEADER)
                .putLong(at + SEQUENCE, sequence)
                .putLong(at + PLACE, (long) place << 32 | (long) type << 24 | form << 16);
    }

    /** Recomputes the checksum of a modified record. Moves the position. */
    static void sealAgain(ByteBuffer buffer, int at, int salt, CRC32C scratch) {
        int end = at + HEADER + length(buffer, at);
        buffer.putInt(at + CHECKSUM, checksum(buffer, at, end, scratch) ^ salt);
    }

    /**
     * Returns whether the record at an index has the correct checksum. The whole record must be in the buffer. Changes
     * the position, and sets the limit to the end of the buffer.
     */
    static boolean holds(ByteBuffer buffer, int at, int salt, CRC32C scratch) {
        int stored = buffer.clear().getInt(at + CHECKSUM);
        return stored == (checksum(buffer, at, at + HEADER + length(buffer, at), scratch) ^ salt);
    }

    /** Computes the checksum of a record. Leaves the buffer's position at {@code end}, and its limit unchanged. */
    private static int checksum(ByteBuffer buffer, int at, int end, CRC32C scratch) {
        int limit = buffer.limit();
        scratch.reset();
        scratch.update(buffer.limit(end).position(at + LENGTH));
        buffer.limit(limit);
        return (int) scratch.getValue();
    }

    static int length(ByteBuffer buffer, int at) {
        return buffer.getInt(at + LENGTH);
    }

    static long sequence(ByteBuffer buffer, int at) {
        return buffer.getLong(at + SEQUENCE);
    }

    /** Returns the number of the last record that was known to be durable when the record at an index was written. */
    static long safe(ByteBuffer buffer, int at) {
        return sequence(buffer, at) - buffer.getInt(at + PLACE);
    }

    static int type(ByteBuffer buffer, int at) {
        return buffer.get(at + TYPE) & 0xff;
    }

    static int form(ByteBuffer buffer, int at) {
        return buffer.get(at + FORM);
    }
}
