package dev.reknit.runtime.store;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.StoreCode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Recovers a journal when it is opened. Checks every record, and rejects damage that no crash explains before it
 * changes anything. Then truncates a torn tail, and makes the remaining records durable.
 *
 * <p>The records of the last batch may be readable without being on disk: the process may have died before the fsync,
 * or the fsync may have failed. Later writes depend on those records. Repeating a failed fsync has no effect
 * ({@link DataFile#force}), so the last batch is rewritten unchanged.
 *
 * <p>Recovery is idempotent, and may be interrupted at any point.
 */
final class LogRecovery {
    private final Folder folder;
    private final LogSettings settings;
    private final StoreEncryption secrets;
    private final FolderAccess access;
    private final int firstSegmentBytes;

    /**
     * A journal that is ready for appending.
     *
     * @param id the random id that it got when it was created
     * @param firsts the first record numbers of its segments
     * @param segment the last segment
     * @param next the number of the next record
     * @param closed whether the last record is the clean-shutdown marker
     * @param torn the torn write that was truncated, or null
     */
    record Recovered(
            long id,
            List<Long> firsts,
            Segment segment,
            long next,
            boolean closed,
            @Nullable Flaw torn) {}

    LogRecovery(
            Folder folder, LogSettings settings, StoreEncryption secrets, FolderAccess access, int firstSegmentBytes) {
        this.access = access;
        this.firstSegmentBytes = firstSegmentBytes;
        this.folder = folder;
        this.settings = settings;
        this.secrets = secrets;
    }

    /**
     * Opens the journal.
     *
     * @param from the first record that must exist; 0 for wherever the journal begins
     */
    Recovered recover(long from, RecordSelection recordSelection) throws IOException {
        Segments.deleteTemporary(folder);
        SegmentErasure.deleteTemporary(folder);
        List<Long> firsts = Segments.in(folder);
        if (firsts.isEmpty()) {
            check(
                    from <= 1,
                    Segments.name(1),
                    "there is no segment at all, and records from " + from + " on are needed");
            return begin();
        }
        check(
                from == 0 || firsts.get(0) <= from,
                Segments.name(firsts.get(0)),
                "the journal begins here, and records from " + from + " on are needed");
        SegmentScan last = scan(firsts, recordSelection);
        check(
                last.next() >= from,
                last.name(),
                "the journal ends before record " + last.next() + ", and records from " + from + " on are needed");
        return resume(firsts, last);
    }

    /** Creates the first segment of a new journal. */
    private Recovered begin() throws IOException {
        FileHeader header = secrets.header(FileHeader.Kind.SEGMENT, 1, firstSegmentBytes);
        return new Recovered(header.id(), List.of(1L), publish(header), /* next= */ 1, /* closed= */ true, null);
    }

    private Segment publish(FileHeader header) throws IOException {
        FileCipher cipher = secrets.cipher(header);
        return Segments.publish(folder, Segments.prepare(folder, (int) header.extent()), header, cipher);
    }

    /** Checks that all segments are intact and contiguous, and returns the scan of the last one. */
    SegmentScan scan(List<Long> firsts, RecordSelection recordSelection) throws IOException {
        SegmentScan last = null;
        for (int i = 0; i < firsts.size(); i++) {
            long following = i == firsts.size() - 1 ? 0 : firsts.get(i + 1);
            SegmentScan scan = SegmentScan.of(folder, firsts.get(i), following, recordSelection);
            access.addSegment(scan.first(), scan.offsets());
            last = last == null ? scan : scan.after(last);
            if (last.flaw() != null && last.flaw().isDamage()) {
                throw new StoreCorruptException(folder.toString(), last.flaw());
            }
            secrets.cipher(Objects.requireNonNull(last.header())); // Throws if the segment's key is missing.
        }
        return Objects.requireNonNull(last);
    }

    private void check(boolean right, String file, String otherwise) {
        if (!right) {
            throw new StoreCorruptException(folder.toString(), Flaw.damaged(file, 0, otherwise));
        }
    }

    /** Reopens the last segment for appending, or begins a new one if its key or format is not the current one. */
    private Recovered resume(List<Long> firsts, SegmentScan last) throws IOException {
        FileHeader header = Objects.requireNonNull(last.header());
        DataFile file = folder.open(last.name());
        return Segments.orClose(file, () -> {
            makeSafe(file, header, last);
            if (header.key().equals(secrets.currentId()) && header.version() == FileHeader.VERSION) {
                Segment segment = new Segment(header, file, last.end(), secrets.cipher(header), last.offsets());
                return recovered(header, firsts, segment, last);
            }
            file.close();
            TreeSet<Long> more = new TreeSet<>(firsts);
            more.add(last.next());
            return recovered(header, List.copyOf(more), publish(following(header, last.next())), last);
        });
    }

    /** Returns the header for the journal's next segment, with the current key and format. */
    private FileHeader following(FileHeader header, long first) {
        return secrets.header(FileHeader.Kind.SEGMENT, header.id(), first, settings.segmentBytes());
    }

    private static Recovered recovered(FileHeader header, List<Long> firsts, Segment segment, SegmentScan last) {
        return new Recovered(header.id(), firsts, segment, last.next(), last.closed(), last.flaw());
    }

    private void makeSafe(DataFile file, FileHeader header, SegmentScan last) throws IOException {
        Flaw torn = last.flaw();
        if (torn != null) {
            Environment.current()
                    .publish(StoreCode.JOURNAL_TAIL_TRUNCATED.at(folder, torn.file(), torn.offset(), torn.text()));
            Segments.zero(file, last.end(), header.extent());
        }
        rewrite(file, last.lastBatch(), last.end());
        file.force();
        folder.sync();
    }

    private static void rewrite(DataFile file, long from, long to) throws IOException {
        ByteBuffer batch = ByteBuffer.allocateDirect((int) (to - from));
        file.read(from, batch);
        file.write(from, batch.flip());
    }
}
