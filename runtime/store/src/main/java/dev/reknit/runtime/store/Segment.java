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

    /** For {@link #rewrite}: the offset of the last write that was begun, and the position of its first record. */
    private long lastOffset;

    private long lastPosition;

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
        int length = records.remaining();
        offsets.addAll(records);
        if (cipher != null) {
            cipher.encrypt(records);
        }
        if (length > 0) {
            lastOffset = end;
            lastPosition = Frame.sequence(records, records.position());
        }
        file.write(end, records);
        end += length;
    }

    /**
     * Repeats the write of a batch that fits in this segment, after a caller has abandoned its commit. The first write
     * has already noted the offsets, and callers write only unencrypted segments. Returns false if that write was never
     * begun.
     */
    boolean rewrite(Batch batch) throws IOException {
        if (lastPosition != batch.first()) {
            return false;
        }
        ByteBuffer records = batch.rewind();
        end = lastOffset + records.remaining();
        file.write(lastOffset, records);
        return true;
    }

    /**
     * Returns whether callers may commit to this segment on their own threads. They may not if it is encrypted, since
     * encryption may block, and cannot be repeated if a caller abandons it.
     */
    boolean prepareDirectCommits() {
        return cipher == null && file.prepareDirectCommits();
    }

    /** Encrypts records in place and assigns them the next bytes, without writing them. */
    void reserve(ByteBuffer records) {
        end += records.remaining();
        offsets.addAll(records);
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
