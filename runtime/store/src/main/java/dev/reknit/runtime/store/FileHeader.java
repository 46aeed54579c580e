package dev.reknit.runtime.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The header of every file of a store. Big-endian:
 *
 * <pre>
 *   0  8  "RKNITLOG", "RKNITSNP", "RKNITPAK" or "RKNITBAK"
 *   8  4  format version, 1 to 4
 *  12  4  length of this header in bytes, 128
 *  16  8  random id of the log (the same in all its segments) or of the snapshot
 *  24  8  number of the segment's first record, or of the snapshot
 *  32  8  extent: the size of the segment in bytes, or the log position that the snapshot covers
 *  40  8  creation time, in milliseconds since 1970-01-01T00:00Z
 *  48  8  check value of the encryption key; 0 if the file is not encrypted
 *  56 64  id of that key: its length in bytes, its UTF-8 bytes, then zeros
 * 120  4  0
 * 124  4  CRC32C of bytes 0 to 123
 * </pre>
 *
 * <p>Each version has record types that releases of the previous version would skip. Those releases therefore reject
 * its files, and a log of an older version continues in a new segment.
 *
 * @param check detects a wrong key
 * @param key the id of the key; empty if the file is not encrypted
 */
record FileHeader(int version, Kind kind, long id, long number, long extent, long created, long check, String key) {
    /** The flaw of a store that has the marker of an unfinished repair or restore. */
    static final String INTERRUPTED = "a repair or restore of this store was interrupted; run it again";

    static final int BYTES = 128;
    static final int VERSION = 4;

    // The offsets of the fields after the magic number.
    private static final int FORMAT = 8;
    private static final int LENGTH = 12;
    private static final int ID = 16;
    private static final int NUMBER = 24;
    private static final int EXTENT = 32;
    private static final int CREATED = 40;
    private static final int CHECK = 48;
    private static final int KEY = 56;
    private static final int CHECKSUM = 124;

    enum Kind {
        SEGMENT("RKNITLOG", ".log"),
        SNAPSHOT("RKNITSNP", Snapshot.SUFFIX),
        PACK("RKNITPAK", ".pack"),
        BACKUP("RKNITBAK", ".backup");

        private final long magic;

        /** The file name suffix of this kind. */
        final String suffix;

        Kind(String magic, String suffix) {
            this.magic =
                    ByteBuffer.wrap(magic.getBytes(StandardCharsets.US_ASCII)).getLong();
            this.suffix = suffix;
        }
    }

    /** The header of a file that is not encrypted. */
    FileHeader(Kind kind, long id, long number, long extent, long created) {
        this(VERSION, kind, id, number, extent, created, 0, "");
    }

    /** Returns a copy for an encrypted file. */
    FileHeader with(String otherKey, long otherCheck) {
        return new FileHeader(version, kind, id, number, extent, created, otherCheck, otherKey);
    }

    /** The name of the file. */
    String file() {
        return Segments.name(number, kind.suffix);
    }

    /** Returns a copy with another extent, which does not affect the key check. */
    FileHeader with(long otherExtent) {
        return new FileHeader(version, kind, id, number, otherExtent, created, check, key);
    }

    /** Returns bytes that are unique among the files of a store. */
    byte[] identity() {
        return ByteBuffer.allocate(3 * Long.BYTES)
                .putLong(kind.magic)
                .putLong(id)
                .putLong(number)
                .array();
    }

    ByteBuffer bytes() {
        ByteBuffer bytes = ByteBuffer.allocate(BYTES);
        bytes.putLong(kind.magic)
                .putInt(version)
                .putInt(BYTES)
                .putLong(id)
                .putLong(number)
                .putLong(extent)
                .putLong(created)
                .putLong(check);
        byte[] name = key.getBytes(StandardCharsets.UTF_8);
        bytes.put((byte) name.length).put(name);
        return bytes.putInt(CHECKSUM, checksum(bytes)).rewind();
    }

    /**
     * Reads the header of a file.
     *
     * @param number the number in the file's name
     * @return null if the header is missing, invalid or of another file; {@link #flaw} describes the problem
     */
    static @Nullable FileHeader read(DataFile file, Kind kind, long number) throws IOException {
        ByteBuffer bytes = load(file);
        return flaw(bytes, kind, number) == null ? of(bytes, kind, number) : null;
    }

    /**
     * Reads a header, and corrects it if exactly one byte is wrong; the checksum identifies that byte. Without the
     * header, no record of the file could be read.
     */
    static @Nullable FileHeader readCorrected(DataFile file, Kind kind, long number) throws IOException {
        ByteBuffer bytes = load(file);
        for (int at = 0; at < BYTES; at++) {
            byte stored = bytes.get(at);
            for (int change = 0; change <= 0xff; change++) {
                bytes.put(at, (byte) (stored ^ change));
                if (flaw(bytes, kind, number) == null) {
                    return of(bytes, kind, number);
                }
            }
            bytes.put(at, stored);
        }
        return null;
    }

    /** Returns whether a file has an intact header of a format that this version cannot read. */
    static boolean isOfLaterFormat(DataFile file) throws IOException {
        ByteBuffer bytes = load(file);
        return bytes.getInt(CHECKSUM) == checksum(bytes) && bytes.getInt(FORMAT) > VERSION;
    }

    private static FileHeader of(ByteBuffer bytes, Kind kind, long number) {
        String key = new String(bytes.array(), KEY + 1, bytes.get(KEY), StandardCharsets.UTF_8);
        return new FileHeader(
                bytes.getInt(FORMAT),
                kind,
                bytes.getLong(ID),
                number,
                bytes.getLong(EXTENT),
                bytes.getLong(CREATED),
                bytes.getLong(CHECK),
                key);
    }

    /** Describes the problem with a file's header, as the end of a sentence; returns null if the header is valid. */
    static @Nullable String flaw(DataFile file, Kind kind, long number) throws IOException {
        return flaw(load(file), kind, number);
    }

    private static ByteBuffer load(DataFile file) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(BYTES);
        file.read(0, bytes);
        return bytes.clear();
    }

    private static @Nullable String flaw(ByteBuffer bytes, Kind kind, long number) {
        // An unfinished restore, copy or repair leaves a marker that is named like a segment.
        if (bytes.getLong(0) == UnfinishedRestore.MAGIC) {
            return bytes.slice(Long.BYTES, Long.BYTES).equals(StandardCharsets.UTF_8.encode(StoreCopy.NOTE))
                    ? "a copy into this store was interrupted; run reknit copy again"
                    : "a restore into this store was interrupted; run it again, with --replace";
        }
        if (bytes.getLong(0) == StoreLayout.REPAIR_MAGIC) {
            return INTERRUPTED;
        }
        if (bytes.getInt(CHECKSUM) != checksum(bytes)) {
            return "the header's checksum is wrong";
        }
        if (bytes.getLong(0) != kind.magic) {
            return "this is not a " + kind.name().toLowerCase(Locale.ROOT);
        }
        if (bytes.getInt(FORMAT) < 1 || bytes.getInt(FORMAT) > VERSION || bytes.getInt(LENGTH) != BYTES) {
            return "written in version " + bytes.getInt(FORMAT) + " of the format; this program reads up to version "
                    + VERSION + ": open it with a newer Reknit";
        }
        if (bytes.get(KEY) < 0 || bytes.get(KEY) > StoreEncryption.LONGEST_ID) {
            return "the id of its key has no valid length";
        }
        return bytes.getLong(NUMBER) == number
                ? null
                : "the header says number " + bytes.getLong(NUMBER) + ", the name " + number;
    }

    private static int checksum(ByteBuffer bytes) {
        CRC32C checksum = new CRC32C();
        checksum.update(bytes.array(), 0, CHECKSUM);
        return (int) checksum.getValue();
    }
}
