package dev.reknit.runtime.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of checking every byte in the folder of a store.
 *
 * @param first the first position of the log; 0 if there is no log
 * @param last the last position before the first flaw of the log, or its last position if it is intact
 * @param snapshots the intact snapshots, in ascending order
 * @param flaws the problems found, ordered by file name; empty if there are none
 * @hidden Internal; not part of the API.
 */
public record StoreVerification(long first, long last, List<Snapshot> snapshots, List<Flaw> flaws) {
    /**
     * Checks a store and changes nothing.
     *
     * @param folder of a store that nobody has open
     * @throws StoreException if a file cannot be read
     */
    public static StoreVerification of(Folder folder) {
        return of(folder, null);
    }

    /** Checks a store. With keys, it also decrypts encrypted data, which detects tampering. */
    public static StoreVerification of(Folder folder, @Nullable KeyProvider keys) {
        RecordSelection recordSelection = keys == null
                ? RecordSelection.NOTHING
                : new RecordSelection(0, (position, type, data) -> {}, new StoreEncryption(keys));
        try {
            // The log must reach the position of every snapshot. That is determined before the log is scanned, since a
            // running application writes both.
            long promised = reach(
                    intactSnapshots(folder, SnapshotFile.Extent.HEADER, RecordSelection.NOTHING, new ArrayList<>()));
            return verify(promised, scans(folder, recordSelection), folder, recordSelection);
        } catch (IOException e) {
            throw new StoreException("Cannot read the store in " + folder + ": " + IoErrorAdvice.on(e) + ".", e);
        }
    }

    /**
     * Collects the flaws of the segments, of the log's two ends and of the snapshots. The log must reach the position
     * {@code promised}, and an intact snapshot must cover the part that was pruned.
     */
    private static StoreVerification verify(
            long promised, List<SegmentScan> scans, Folder folder, RecordSelection recordSelection) throws IOException {
        List<Flaw> flaws = new ArrayList<>();
        long last = 0;
        for (SegmentScan each : scans) {
            if (flaws.isEmpty()) { // The readable log ends within the first segment that has a flaw.
                last = each.next() - 1;
            }
            if (each.flaw() != null) {
                flaws.add(each.flaw());
            }
        }
        flaws.addAll(JournalBounds.check(folder));
        if (last < promised && scans.stream().noneMatch(SegmentScan::isDamaged)) {
            flaws.add(tooShort(scans, last, promised));
        }
        List<Snapshot> intact = intactSnapshots(folder, SnapshotFile.Extent.ALL, recordSelection, flaws);
        long first = scans.isEmpty() ? 0 : scans.get(0).first();
        if (reach(intact) < first - 1 && !showsErasure(folder, scans)) {
            flaws.add(uncovered(first));
        }
        return new StoreVerification(first, last, intact, flaws);
    }

    private static Flaw uncovered(long first) {
        return Flaw.damaged(
                Segments.name(first),
                0,
                "the journal begins here, and no intact checkpoint covers the earlier calls: objects"
                        + " that existed then cannot be recovered");
    }

    /**
     * Returns whether a segment begins with a closing mark, as it does after an erasure. The erasure may have deleted
     * the checkpoint that covered the pruned log.
     */
    private static boolean showsErasure(Folder folder, List<SegmentScan> scans) throws IOException {
        for (SegmentScan each : scans) {
            try (DataFile file = folder.open(each.name())) {
                ByteBuffer frame = ByteBuffer.allocate(Frame.HEADER);
                file.read(FileHeader.BYTES, frame);
                if (each.next() > each.first() && Frame.type(frame, 0) == Frame.CLOSED) {
                    return true;
                }
            }
        }
        return false;
    }

    private static Flaw tooShort(List<SegmentScan> scans, long last, long promised) {
        String gone = ": later calls, including acknowledged ones, are lost unless a checkpoint contains them";
        if (scans.isEmpty()) {
            return Flaw.damaged(
                    Segments.name(1),
                    0,
                    "there is no journal at all, and a checkpoint is at position " + promised + gone);
        }
        SegmentScan end = scans.getLast();
        return Flaw.damaged(
                end.name(),
                end.end(),
                "the journal ends at position " + last + ", and a checkpoint is at position " + promised + gone);
    }

    /** Returns the snapshots that have no flaw, and adds the flaws of the others to the list. */
    private static List<Snapshot> intactSnapshots(
            Folder folder, SnapshotFile.Extent extent, RecordSelection recordSelection, List<Flaw> flaws)
            throws IOException {
        List<Snapshot> intact = new ArrayList<>();
        for (long number : Snapshots.numbers(folder)) {
            try {
                SnapshotFile.Read read = SnapshotFile.read(folder, number, extent, recordSelection);
                if (read.flaw() != null) {
                    flaws.add(read.flaw());
                } else if (read.snapshot() != null) {
                    intact.add(read.snapshot());
                }
            } catch (NoSuchFileException gone) {
                // The process that has the store open has deleted the snapshot.
            }
        }
        return intact;
    }

    /** Returns the highest position that a snapshot covers; 0 if there is none. */
    private static long reach(List<Snapshot> snapshots) {
        return snapshots.stream().mapToLong(Snapshot::position).max().orElse(0);
    }

    /**
     * Returns a copy of this result without one flaw: that no checkpoint covers the start of the log. Used for a store
     * whose packs, damaged or not, replace the pruned part of the log.
     */
    public StoreVerification withPackedStart() {
        return new StoreVerification(
                first,
                last,
                snapshots,
                flaws.stream().filter(each -> !each.equals(uncovered(first))).toList());
    }

    /** Returns the highest position that an intact snapshot covers; 0 if there is none. */
    public long reach() {
        return reach(snapshots);
    }

    /** Returns whether any flaw is a loss that a crash cannot explain. */
    public boolean isDamaged() {
        return flaws.stream().anyMatch(Flaw::isDamage);
    }

    /**
     * Scans all segments in ascending order. A segment that belongs to a different log than its predecessor is reported
     * as damaged.
     */
    static List<SegmentScan> scans(Folder folder, RecordSelection recordSelection) throws IOException {
        List<Long> firsts = Segments.in(folder);
        List<SegmentScan> scans = new ArrayList<>();
        for (int i = 0; i < firsts.size(); i++) {
            long following = i == firsts.size() - 1 ? 0 : firsts.get(i + 1);
            SegmentScan scan = SegmentScan.of(folder, firsts.get(i), following, recordSelection);
            scans.add(i == 0 ? scan : scan.after(scans.get(i - 1)));
        }
        return scans;
    }
}
