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
    private static final int DOUBLINGS = 8;

    private final Folder folder;
    private final LogSettings settings;
    private final StoreEncryption secrets;
    private final NavigableSet<Long> firsts = new ConcurrentSkipListSet<>();
    private final long id;

    /** The segment that is being appended to; null if the next record begins a new segment. */
    private @Nullable Segment current;

    private long written;

    GrowingSegments(Folder folder, LogSettings settings, StoreEncryption secrets) throws IOException {
        this.folder = folder;
        this.settings = settings;
        this.secrets = secrets;
        firsts.addAll(Segments.in(folder));
        id = firsts.isEmpty() ? StoreEncryption.randomId() : resume();
    }

    private long resume() throws IOException {
        LogRecovery recovery =
                new LogRecovery(folder, settings, secrets, new FolderAccess(folder, secrets), settings.segmentBytes());
        SegmentScan last = recovery.scan(List.copyOf(firsts), Reading.of(secrets));
        FileHeader header = Objects.requireNonNull(last.header());
        written = last.next() - 1;
        if (last.flaw() != null) {
            firsts.addAll(recovery.recover(0, Reading.of(secrets)).firsts());
        } else if (header.version() == FileHeader.VERSION
                && header.key().equals(secrets.currentId())
                && header.extent() <= SMALLEST << DOUBLINGS) {
            current = new Segment(header, folder.open(last.name()), last.end(), secrets.cipher(header), last.offsets());
        }
        return header.id();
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
            current = batch.isWritten() ? segment : null;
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
        file.write(bytes - 1, ByteBuffer.allocate(1));
        file.write(0, header.bytes());
        folder.rename(Segments.TEMPORARY, header.file());
        firsts.add(header.number());
        return new Segment(header, file, FileHeader.BYTES, secrets.cipher(header), new SegmentOffsets(header.number()));
    }

    void read(long last, Reading reading) {
        if (!firsts.isEmpty()) {
            LogReading.read(folder, firsts, last, reading);
        }
    }

    /** Deletes the segments before a position, with the folder's next commit. */
    void prune(long before) throws IOException {
        while (firsts.headSet(before, true).size() > 1) {
            folder.delete(Segments.name(Objects.requireNonNull(firsts.pollFirst())));
        }
    }
}
