package dev.reknit.runtime.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The segment that is currently written to. Used by the thread that commits, and by {@link StagedRecords} under
 * its lock.
 *
 * <p>Records are usually appended by {@link #write(ByteBuffer)}. Records that a caller may commit in its own
 * transaction are <em>staged</em>, and take two steps instead: {@link #reserve} assigns their offsets, and
 * {@link #write(LogTail)} writes them.
 */
final class Segment implements AutoCloseable {
    private final String name;
    private final DataFile file;
    private final long capacity;
    private final @Nullable FileCipher cipher;
    private final SegmentOffsets offsets;

    /** The offset after the last record that was written or reserved. */
    private long end;

    /** The offset of the last write that was begun, and the position of its first record. */
    private long lastOffset;

    private long lastPosition;

    /** The position of the last record that {@link #write(long, ByteBuffer)} has encrypted. */
    private long lastEncrypted;

    /** Creates the segment that a header describes. */
    Segment(FileHeader header, DataFile file, long end, @Nullable FileCipher cipher, SegmentOffsets offsets) {
        this.offsets = offsets;
        this.name = header.file();
        this.file = file;
        this.end = end;
        this.capacity = header.extent();
        this.cipher = cipher;
    }

    String name() {
        return name;
    }

    DataFile file() {
        return file;
    }

    SegmentOffsets offsets() {
        return offsets;
    }

    long end() {
        return end;
    }

    /** Returns the number of bytes that still fit into this segment. */
    long room() {
        return capacity - end;
    }

    boolean isHalfFull() {
        return end > capacity / 2;
    }

    void write(ByteBuffer records) throws IOException {
        write(end, records);
    }

    /** Writes the next records. May be repeated with the same offset and records, wherever it has been interrupted. */
    void write(long offset, ByteBuffer records) throws IOException {
        int length = records.remaining();
        if (length > 0) {
            lastOffset = offset;
            lastPosition = Frame.sequence(records, records.position());
        }
        offsets.addNew(records);
        if (cipher != null) {
            encryptNew(cipher, records);
        }
        file.write(offset, records);
        end = offset + length;
    }

    private void encryptNew(FileCipher with, ByteBuffer records) {
        int start = records.position();
        int limit = records.limit();
        for (int at = start; at < limit; ) {
            int next = at + Frame.size(Frame.length(records.limit(limit), at));
            long position = Frame.sequence(records, at);
            if (position > lastEncrypted) {
                with.encrypt(records.limit(next).position(at));
                lastEncrypted = position;
            }
            at = next;
        }
        records.limit(limit).position(start);
    }

    /** Returns the offset at which the write of a batch was begun; -1 if it never was. */
    long offsetOfBegun(Batch batch) {
        return lastPosition == batch.first() ? lastOffset : -1;
    }

    /**
     * Returns whether callers may commit to this segment on their own threads. They may not if it is encrypted, since encryption may block.
     */
    boolean prepareDirectCommits() {
        return cipher == null && file.prepareDirectCommits();
    }

    /** Encrypts records in place and assigns them the next bytes, without writing them. */
    void reserve(ByteBuffer records) {
        end += records.remaining();
        offsets.addNew(records);
        if (cipher != null) {
            cipher.encrypt(records);
        }
    }

    void write(LogTail reserved) throws IOException {
        file.write(reserved.offset(), ByteBuffer.wrap(reserved.bytes()));
    }

    /** Fsyncs the file. May run {@code ending} shortly before it returns; see {@link DataFile#force(Runnable)}. */
    void force(Runnable ending) throws IOException {
        file.force(ending);
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
