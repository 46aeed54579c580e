package dev.reknit.runtime.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The segment that is currently written to. Used by the thread that commits, and by {@link StagedRecords} under
 * its lock.
 */
final class Segment implements AutoCloseable {
    private final String name;
    private final DataFile file;
    private final long bytes;
    private final @Nullable FileCipher cipher;
    private final SegmentOffsets offsets;
    private long end;

    /** Creates the segment that a header describes. */
    Segment(FileHeader header, DataFile file, long end, @Nullable FileCipher cipher, SegmentOffsets offsets) {
        this.offsets = offsets;
        this.name = header.file();
        this.file = file;
        this.end = end;
        this.bytes = header.extent();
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

    long room() {
        return bytes - end;
    }

    boolean isHalfFull() {
        return end > bytes / 2;
    }

    void write(ByteBuffer records) throws IOException {
        int length = records.remaining();
        offsets.addAll(records);
        if (cipher != null) {
            cipher.encrypt(records);
        }
        file.write(end, records);
        end += length;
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

    void force(Runnable ending) throws IOException {
        file.force(ending);
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
