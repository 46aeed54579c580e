package dev.reknit.runtime.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/**
 * The intact records of one segment, collected from a damaged file and from its copies. The first source that has a
 * record provides it, so a record that was erased from the store stays erased. Not thread-safe.
 */
final class SegmentMerge implements AutoCloseable {
    private static final int CHUNK = 1 << 20;

    private final FileHeader header;
    private final long limit;
    private final StoreEncryption secrets;
    private final List<DataFile> files = new ArrayList<>();
    private final NavigableMap<Long, Located> records = new TreeMap<>();

    /** The highest position up to which the collected records prove that all records were durable. */
    private long provenDurable;

    /**
     * Where a record is stored. {@code isLost} denotes a placeholder of an earlier repair, which a later source
     * replaces.
     */
    private record Located(DataFile file, int offset, int bytes, boolean isLost) {}

    /** Prepares to collect the records before a position. */
    SegmentMerge(FileHeader header, long limit, StoreEncryption secrets) {
        this.header = header;
        this.limit = limit;
        this.secrets = secrets;
    }

    /**
     * Adds the intact records of a file, and returns whether only zeros follow its last record. The file is closed when
     * this merge is closed.
     */
    boolean add(DataFile file) throws IOException {
        files.add(file);
        long size = Math.min(file.size(), header.extent());
        Frames frames = new Frames(file, size, header.id(), header.number());
        Contents contents = new Contents(header, secrets);
        while (frames.nextIntact(limit)) {
            long position = frames.nextSequence() - 1;
            int bytes = Frame.size(frames.stored().remaining() - Frame.HEADER);
            Located known = records.get(position);
            // A record's place is its distance from the last record that was durable when it was written.
            long durableWhenWritten = position - frames.place();
            provenDurable = Math.max(provenDurable, durableWhenWritten);
            if ((known == null || known.isLost) && isAuthentic(frames, contents)) {
                records.put(position, new Located(file, (int) frames.nextOffset() - bytes, bytes, frames.isLost()));
            }
        }
        // A file that was cut off right after a record does not show that this record is its last.
        boolean extendsBeyondRecords = size >= Math.min(header.extent(), frames.nextOffset() + Frame.HEADER);
        return extendsBeyondRecords && frames.endsInZeros();
    }

    /** Returns false if decrypting the record shows that it was altered. A {@code CLOSED} mark is not encrypted. */
    private boolean isAuthentic(Frames frames, Contents contents) {
        try {
            if (secrets.encrypt() && frames.type() != Frame.CLOSED) {
                frames.data(contents); // Throws if the authentication tag is wrong.
            }
            return true;
        } catch (Contents.AlteredException altered) {
            return false;
        }
    }

    /**
     * Returns the position at which the segment ends: the last position that is proven durable, extended by the records
     * that follow it without a gap. Any later records are a torn write.
     */
    long end() {
        long end = Math.max(header.number() - 1, provenDurable);
        while (records.containsKey(end + 1)) {
            end++;
        }
        return end;
    }

    int size() {
        return records.size();
    }

    /** Returns the missing records up to a position, as a map from the first position of each range to its last. */
    NavigableMap<Long, Long> missing(long last) {
        NavigableMap<Long, Long> missing = new TreeMap<>();
        long next = header.number();
        for (long each : records.headMap(last, true).keySet()) {
            if (each > next) {
                missing.put(next, each - 1);
            }
            next = each + 1;
        }
        if (next <= last) {
            missing.put(next, last);
        }
        return missing;
    }

    /** Atomically replaces the segment by one that ends at a position, with a placeholder for each missing record. */
    void write(Folder folder, long last) throws IOException {
        // Each position takes a frame header, which is all that a placeholder has.
        long bytes = FileHeader.BYTES + (last + 1 - header.number()) * Frame.HEADER;
        for (Located each : records.headMap(last, true).values()) {
            bytes += each.bytes - Frame.HEADER;
        }
        FileHeader written = header.with(Math.max(header.extent(), bytes));
        SegmentErasure.deleteTemporary(folder);
        try (DataFile to = folder.create(SegmentErasure.TEMPORARY)) {
            to.write(0, written.bytes());
            writeRecords(to, last);
            Segments.zero(to, bytes, written.extent());
            to.force();
        }
        close();
        folder.rename(SegmentErasure.TEMPORARY, header.file());
        folder.sync();
    }

    private void writeRecords(DataFile to, long last) throws IOException {
        int salt = Frame.salt(header.id());
        CRC32C scratch = new CRC32C();
        ByteBuffer out = ByteBuffer.allocate(CHUNK);
        long offset = FileHeader.BYTES;
        for (long position = header.number(); position <= last; position++) {
            Located record = records.get(position);
            int bytes = record == null ? Frame.HEADER : record.bytes;
            if (out.remaining() < bytes) {
                int length = out.flip().remaining();
                to.write(offset, out);
                offset += length;
                out = out.capacity() < bytes ? ByteBuffer.allocate(bytes) : out.clear();
            }
            int at = out.position();
            if (record != null) {
                record.file.read(record.offset, out.slice(at, bytes));
                out.position(at + bytes);
            } else {
                // A placeholder is a mark without data. Its place of 1 states that the record before it is durable.
                out.position(at + bytes);
                Frame.seal(out, at, position, /* place= */ 1, Frame.CLOSED, Frame.LOST, salt, scratch);
            }
        }
        to.write(offset, out.flip());
    }

    @Override
    public void close() throws IOException {
        for (DataFile each : files) {
            each.close();
        }
        files.clear();
    }
}
