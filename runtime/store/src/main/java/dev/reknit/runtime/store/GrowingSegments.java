package dev.reknit.runtime.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListSet;
import org.jspecify.annotations.Nullable;

/**
 * The segments of an {@link InlineStore}. They are created on demand, and grow with the log, so that a small object has
 * a few kilobytes to scan. For one writer at a time, and any number of readers.
 */
final class GrowingSegments {
    private static final int SMALLEST = 4 << 10;
    /** The size of new segments doubles after every four segments, at most this many times. */
    private static final int DOUBLINGS = 8;

    private static final int LARGEST_USUAL = SMALLEST << DOUBLINGS;

    /** The read-ahead for the records of another process, which are usually few and small. */
    private static final int CATCH_UP_BYTES = 1 << 10;

    private final Folder folder;
    private final LogSettings settings;
    private final StoreEncryption secrets;
    /** The first positions of the segments. */
    private final NavigableSet<Long> firsts = new ConcurrentSkipListSet<>();

    private final long id;

    /** The newest segment; null if there is none, or it was torn. */
    private @Nullable Segment newest;

    private @Nullable FileHeader newestHeader;

    /** Equals {@link #newest} while records are appended to that; null if the next record begins a new segment. */
    private @Nullable Segment current;

    /** The position of the last record in the segments. */
    private long written;

    GrowingSegments(Folder folder, LogSettings settings, StoreEncryption secrets) throws IOException {
        this.folder = folder;
        this.settings = settings;
        this.secrets = secrets;
        firsts.addAll(Segments.in(folder));
        id = firsts.isEmpty() ? StoreEncryption.randomId() : resume();
    }

    /** Finds the end of an existing log, repairs a torn write, and returns the id of the log. */
    private long resume() throws IOException {
        LogRecovery recovery =
                new LogRecovery(folder, settings, secrets, new FolderAccess(folder, secrets), settings.segmentBytes());
        SegmentScan scan = recovery.scan(List.copyOf(firsts), RecordSelection.of(secrets));
        FileHeader header = Objects.requireNonNull(scan.header());
        written = scan.next() - 1;
        if (scan.flaw() != null) {
            firsts.addAll(recovery.recover(0, RecordSelection.of(secrets)).firsts());
        } else {
            continueAt(header, folder.open(scan.name()), scan.end(), scan.offsets());
        }
        return header.id();
    }

    /** Makes a segment the newest. It is appended to only if it has the current format and key, and a usual size. */
    private void continueAt(FileHeader header, DataFile file, long end, SegmentOffsets offsets) {
        boolean isAppendable = header.version() == FileHeader.VERSION
                && header.key().equals(secrets.currentId())
                && header.extent() <= LARGEST_USUAL;
        newestHeader = header;
        newest = new Segment(header, file, end, isAppendable ? secrets.cipher(header) : null, offsets);
        current = isAppendable ? newest : null;
    }

    /**
     * Reads the records that another process has appended to the folder, and continues after them.
     *
     * @throws IOException if they do not continue this log
     */
    void catchUp(RecordReader reader) throws IOException {
        if (newestHeader == null || newest == null) {
            throw new IOException("the end of the log is not known");
        }
        readFrom(newestHeader, newest.file(), newest.end(), newest.offsets(), reader);
        for (long first : Segments.after(folder, firsts.last())) {
            firsts.add(first);
            DataFile file = folder.open(Segments.name(first));
            FileHeader header = FileHeader.read(file, FileHeader.Kind.SEGMENT, first);
            if (header == null || header.id() != id || first != written + 1) {
                throw new IOException(Segments.name(first) + " does not continue the log");
            }
            readFrom(header, file, FileHeader.BYTES, new SegmentOffsets(first), reader);
        }
    }

    private void readFrom(FileHeader header, DataFile file, long from, SegmentOffsets offsets, RecordReader reader)
            throws IOException {
        Frames frames = new Frames(file, header.extent(), id, header.number(), CATCH_UP_BYTES);
        frames.skipTo(from, written + 1);
        Contents contents = new Contents(header, secrets);
        for (long offset = from; frames.next(); offset = frames.nextOffset()) {
            offsets.add((int) (frames.nextOffset() - offset));
            written++;
            try {
                if (frames.type() != Frame.CLOSED) {
                    reader.read(written, frames.type(), frames.data(contents));
                }
            } catch (Contents.AlteredException altered) {
                throw new IOException(altered.getMessage(), altered);
            }
        }
        continueAt(header, file, frames.nextOffset(), offsets);
    }

    int salt() {
        return Frame.salt(id);
    }

    long written() {
        return written;
    }

    long first() {
        return firsts.isEmpty() ? 1 : firsts.first();
    }

    /** Writes a batch to the folder, without syncing the folder. */
    void write(Batch batch) throws IOException {
        int left = batch.bytes();
        batch.beginWriting();
        while (!batch.isWritten()) {
            Segment segment = current != null ? current : begin(left);
            ByteBuffer records = batch.cut(segment.room());
            left -= records.remaining();
            segment.write(records);
            written = batch.written();
            current = batch.isWritten() ? segment : null; // The remaining records need a new segment.
        }
    }

    /**
     * Creates the first segment if there is none, because a snapshot without any log would look like a damaged store.
     */
    void beginIfMissing() throws IOException {
        if (firsts.isEmpty()) {
            current = begin(0);
        }
    }

    /**
     * Creates a segment with room for the needed bytes. It replaces the last segment if that segment has no records.
     */
    private Segment begin(int needed) throws IOException {
        int usual = SMALLEST << Math.min(DOUBLINGS, firsts.size() / 4);
        int bytes = Math.min(settings.segmentBytes(), Math.max(usual, FileHeader.BYTES + needed));
        FileHeader header = secrets.header(FileHeader.Kind.SEGMENT, id, written + 1, bytes);
        Segments.deleteTemporary(folder);
        DataFile file = folder.create(Segments.TEMPORARY);
        file.write(bytes - 1, ByteBuffer.allocate(1)); // Gives the file its full size.
        file.write(0, header.bytes());
        folder.rename(Segments.TEMPORARY, header.file());
        firsts.add(header.number());
        newestHeader = header;
        newest = new Segment(
                header, file, FileHeader.BYTES, secrets.cipher(header), new SegmentOffsets(header.number()));
        return newest;
    }

    void read(long last, RecordSelection recordSelection) {
        if (!firsts.isEmpty()) {
            LogReading.read(folder, firsts, last, recordSelection);
        }
    }

    /** Deletes the segments before a position, with the folder's next commit. */
    void prune(long before) throws IOException {
        while (firsts.headSet(before, true).size() > 1) {
            folder.delete(Segments.name(Objects.requireNonNull(firsts.pollFirst())));
        }
    }
}
