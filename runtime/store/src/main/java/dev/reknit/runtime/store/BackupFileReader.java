package dev.reknit.runtime.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Reads the records of one file in a backup repository, in any order. Not thread-safe.
 *
 * @hidden Internal; not part of the API.
 */
public final class BackupFileReader implements AutoCloseable {
    private static final int READ_AHEAD = 256 << 10;

    private final String place;
    private final DataFile file;
    private final FileHeader header;
    private final long size;
    private final Contents contents;
    private final int salt;
    private final CRC32C scratch = new CRC32C();
    private int lastForm;

    /** The bytes that were read ahead, from the file offset {@code windowStart} on. */
    private ByteBuffer window = ByteBuffer.allocate(0);

    private long windowStart;

    /** The offset after the record that was read last. */
    private long lastEnd;

    private BackupFileReader(String place, DataFile file, FileHeader header, long size, @Nullable KeyProvider keys) {
        this.place = place;
        this.file = file;
        this.header = header;
        this.size = size;
        this.contents = new Contents(header, new StoreEncryption(keys));
        this.salt = Frame.salt(header.id());
    }

    /**
     * Opens a file.
     *
     * @param keys the encryption keys; null if the file is not encrypted
     * @throws StoreCorruptException if its header is damaged
     */
    public static BackupFileReader open(Folder folder, BackupFile kind, long number, @Nullable KeyProvider keys)
            throws IOException {
        DataFile file = folder.open(kind.name(number));
        return Segments.orClose(file, () -> {
            FileHeader header = FileHeader.read(file, kind.kind, number);
            if (header == null) {
                String flaw = "" + FileHeader.flaw(file, kind.kind, number);
                throw StoreCorruptException.ofBackups(folder.toString(), Flaw.damaged(kind.name(number), 0, flaw));
            }
            return new BackupFileReader(folder.toString(), file, header, file.size(), keys);
        });
    }

    /** Returns when the file was created. */
    public Instant created() {
        return Instant.ofEpochMilli(header.created());
    }

    /** Returns the size of the file in bytes. */
    public long size() {
        return size;
    }

    /** Returns the id of the key that the file is encrypted with; empty if it is not encrypted. */
    public String keyId() {
        return header.key();
    }

    /** Returns the version of the file format. */
    public int version() {
        return header.version();
    }

    /** Throws if the file is encrypted with a key that the given provider does not supply. */
    public void checkKey(@Nullable KeyProvider keys) {
        FileCipher _ = new StoreEncryption(keys).cipher(header);
    }

    /** Reads the last record. The buffer is valid until the next read. */
    public ByteBuffer last() throws IOException {
        // The extent is the offset of the last record, which only the end marker, a frame without data, follows.
        long bytes = size - header.extent();
        if (header.extent() < FileHeader.BYTES || bytes < 2 * Frame.HEADER || bytes > Contents.MAX_BYTES) {
            throw damaged(header.extent(), "its last record is not where its header says");
        }
        return read(header.extent(), (int) bytes - Frame.HEADER);
    }

    /**
     * Reads a record.
     *
     * @param offset its offset in the file
     * @param bytes its size in the file
     * @return the data, valid until the next read
     * @throws StoreCorruptException if the record is damaged
     */
    public ByteBuffer read(long offset, int bytes) throws IOException {
        ByteBuffer record = ByteBuffer.allocate(bytes);
        if (bytes < Frame.HEADER || fill(offset, record) < bytes) {
            throw damaged(offset, "the file ends before the record does");
        }
        record.clear();
        int length = Frame.length(record, 0);
        if (length < 0 || Frame.size(length) != bytes || !Frame.holds(record, 0, salt, scratch)) {
            throw damaged(offset, "the record is not valid");
        }
        ByteBuffer data = record.limit(Frame.HEADER + length).position(Frame.HEADER);
        lastForm = Frame.form(record, 0);
        try {
            return contents.of(Frame.sequence(record, 0), Frame.type(record, 0), lastForm, data);
        } catch (Contents.AlteredException e) {
            throw damaged(offset, "" + e.getMessage());
        }
    }

    /**
     * Fills a buffer from the file, and returns the number of bytes. Reads ahead over consecutive small records,
     * because each read of a file costs a thread switch.
     */
    private int fill(long offset, ByteBuffer record) throws IOException {
        int bytes = record.remaining();
        boolean isConsecutive = offset == lastEnd;
        lastEnd = offset + bytes;
        boolean isInWindow = offset >= windowStart && lastEnd <= windowStart + window.position();
        if (!isInWindow) {
            if (!isConsecutive || bytes > READ_AHEAD / 4) {
                return file.read(offset, record);
            }
            window = window.capacity() == 0 ? ByteBuffer.allocate(READ_AHEAD) : window.clear();
            windowStart = offset;
            bytes = Math.min(bytes, file.read(offset, window));
        }
        record.put(window.array(), (int) (offset - windowStart), bytes);
        return bytes;
    }

    /** Returns whether the last record read was compressed with Zstandard. */
    public boolean wasZstandard() {
        return (lastForm & Frame.ZSTANDARD) != 0;
    }

    private StoreCorruptException damaged(long offset, String text) {
        return StoreCorruptException.ofBackups(place, Flaw.damaged(header.file(), offset, text));
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
