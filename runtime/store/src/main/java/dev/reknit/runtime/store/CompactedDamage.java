package dev.reknit.runtime.store;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;

/**
 * Repairs a journal without an operator, if that loses nothing. Compaction writes <em>packs</em>, snapshots that
 * replace the whole journal up to their position. So damage that affects only records up to that position is harmless,
 * and a {@link JournalRepair} may put placeholders in their place.
 */
final class CompactedDamage {
    /** The type of the first record of a snapshot that is a pack. */
    private static final int PACK_HEAD = 16;

    private CompactedDamage() {}

    /** Repairs a closed journal if all its damage is in records that packs replace, and returns whether it did. */
    static boolean discard(Folder folder, StoreEncryption secrets) {
        try {
            long packed = packedUpTo(folder, secrets);
            JournalRepair trial = new JournalRepair(folder, List.of(), secrets, /* writes= */ false);
            if (packed == 0 || !isOrdinaryJournal(folder, trial.present()) || !losesOnlyPacked(trial, packed)) {
                return false;
            }
            new JournalRepair(folder, List.of(), secrets, /* writes= */ true).run(0);
            return true;
        } catch (IOException e) {
            throw StoreException.on("Cannot repair the journal in " + folder, e);
        }
    }

    /** Returns false for a folder without segments, with an unfinished repair or restore, or of a later release. */
    private static boolean isOrdinaryJournal(Folder folder, NavigableSet<Long> segments) throws IOException {
        // Segment 0 marks an unfinished repair or restore. An earlier release marks an unfinished repair with a segment
        // numbered far beyond the others.
        return !segments.isEmpty()
                && segments.first() != 0
                && StoreLayout.isSegment(Segments.name(segments.last()))
                && !JournalRepair.hasLaterFormat(folder);
    }

    /** Runs a trial. Packs must cover all records that it loses, and the start of each segment that it rewrites. */
    private static boolean losesOnlyPacked(JournalRepair trial, long packed) throws IOException {
        Repair.Journal result = trial.run(0);
        NavigableSet<Long> rewritten = trial.rewritten();
        return !rewritten.isEmpty()
                && rewritten.last() <= packed
                && result.isEndKnown()
                && endBy(result.lost(), packed);
    }

    /**
     * Repairs one segment of an open journal if all its damage is in records that packs replace, and returns whether it
     * did. The segment must no longer be written to.
     *
     * @param following the first position of the next segment
     */
    static boolean discardInSegment(
            Folder folder, long first, long following, StoreEncryption secrets, FolderAccess readers)
            throws IOException {
        long packed = packedUpTo(folder, secrets);
        if (first > packed) {
            return false;
        }
        JournalRepair repair = new JournalRepair(folder, List.of(), secrets, /* writes= */ true);
        try (SegmentMerge merge = new SegmentMerge(repair.headerFor(first), following, secrets)) {
            repair.addOwn(merge, first);
            if (!endBy(merge.missing(following - 1), packed)) {
                return false;
            }
            readers.replaceSegment(first, () -> merge.write(folder, following - 1));
            return true;
        }
    }

    /** Returns whether some ranges, given by their first and last positions, all end no later than a position. */
    private static boolean endBy(Map<Long, Long> ranges, long position) {
        return ranges.values().stream().allMatch(last -> last <= position);
    }

    /** Returns the highest position of a pack; 0 if there is none. */
    private static long packedUpTo(Folder folder, StoreEncryption secrets) throws IOException {
        long[] packed = {0};
        for (Snapshot each : Snapshots.headers(folder)) {
            RecordReader head = (number, type, data) -> {
                if (type == PACK_HEAD) {
                    packed[0] = Math.max(packed[0], each.position());
                }
            };
            SnapshotFile.read(
                    folder, each.number(), SnapshotFile.Extent.FIRST_RECORD, new RecordSelection(0, head, secrets));
        }
        return packed[0];
    }
}
