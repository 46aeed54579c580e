package dev.reknit.runtime.store;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Makes a damaged journal readable without discarding any intact record. A journal is a sequence of <em>segments</em>,
 * files that are named after the position of their first record. {@link #run} takes three steps:
 *
 * <ol>
 *   <li>It determines the segments that the journal must contain, including those that are missing.
 *   <li>It rewrites each damaged or missing segment from its own intact records and from copies of the store, which a
 *       {@link SegmentMerge} collects. A placeholder replaces each record that is found in none of these sources, so
 *       all positions keep their meaning. This step may add further segments to those of the first.
 *   <li>It records the new {@link JournalBounds}.
 * </ol>
 *
 * <p>An instance is used once, by one thread, on a store that nobody has open.
 */
final class JournalRepair {
    /** The maximum number of placeholders that fit into a segment. */
    private static final long MAX_PLACEHOLDERS = 1 << 22;

    /** The position up to which the copies are searched if a segment's end is unknown. */
    private static final long ALL_POSITIONS = Long.MAX_VALUE - 1;

    private final Folder folder;
    private final List<Folder> copies;
    private final StoreEncryption secrets;
    private final boolean writes;
    /** The first positions of the segments that the store's folder has. */
    private final NavigableSet<Long> present;

    /** The first positions of the segments that the journal must contain. */
    private final NavigableSet<Long> segments;

    /**
     * The {@linkplain #typicalHeader typical header} of the store, or else of its first copy; null if neither has one.
     */
    private final @Nullable FileHeader typical;

    /** The id that all segments of the journal must have in their headers. */
    private final long id;

    /** The highest position that a snapshot covers. Positions up to it must not be used again. */
    private final long snapshotPosition;

    // The result, which grows from the oldest segment to the newest.

    /** The ranges of records that were found nowhere, from the first position of each to its last. */
    private final NavigableMap<Long, Long> lost = new TreeMap<>();

    /** The first positions of the segments that were rewritten, or would be if {@code writes} were true. */
    private final NavigableSet<Long> rewritten = new TreeSet<>();
    /** False if the segment that was rewritten last is the newest, and does not show where its records end. */
    private boolean isEndKnown = true;
    /** The last position of the segment that was examined last. */
    private long last;

    /** Creates a repair. If {@code writes} is false, the repair only computes its result, and changes nothing. */
    JournalRepair(Folder folder, List<Folder> copies, StoreEncryption secrets, boolean writes) throws IOException {
        this.folder = folder;
        this.copies = copies;
        this.secrets = secrets;
        this.writes = writes;
        this.present = new TreeSet<>(Segments.in(folder));
        this.segments = new TreeSet<>(present);
        FileHeader found = typicalHeader(folder);
        this.typical = found != null || copies.isEmpty() ? found : typicalHeader(copies.get(0));
        this.id = typical == null ? StoreEncryption.randomId() : typical.id();
        this.snapshotPosition = Snapshots.headers(folder).stream()
                .mapToLong(Snapshot::position)
                .max()
                .orElse(0);
    }

    /** Repairs the journal. Unless {@code from} is 0, also extends the journal backwards to that position. */
    Repair.Journal run(long from) throws IOException {
        addMissingEnds(from);
        // The body of the loop may add later segments, which the loop then visits too.
        for (Long first = segments.first(); first != null; first = segments.higher(first)) {
            repairSegment(first);
        }
        if (writes) {
            JournalBounds.reset(folder);
        }
        return new Repair.Journal(
                lost, last, isEndKnown, rewritten.stream().map(Segments::name).toList());
    }

    /** Rewrites a segment unless it is intact, and moves {@link #last} to its end. */
    private void repairSegment(long first) throws IOException {
        if (scanSegment(first)) {
            return;
        }
        boolean wasNewest = segments.higher(first) == null;
        addSuccessorFromCopies(first);
        // An older segment may only have failed to reach its successor, because a segment between them was missing.
        boolean isIntactAfterAll = !wasNewest && scanSegment(first);
        if (!isIntactAfterAll) {
            rewrite(first);
        }
    }

    NavigableSet<Long> present() {
        return present;
    }

    NavigableSet<Long> rewritten() {
        return rewritten;
    }

    // ---- finding the segments to rewrite

    /**
     * Adds the segments that are missing at either end: those that the journal's bounds name, a first one if there is
     * none at all, and one at the position {@code from} if that precedes the others.
     */
    private void addMissingEnds(long from) throws IOException {
        for (Flaw missing : JournalBounds.check(folder)) {
            segments.add(Long.parseLong(missing.file().replace(".log", "")));
        }
        if (segments.isEmpty()) {
            List<Long> copied = copies.isEmpty() ? List.of() : Segments.in(copies.get(0));
            segments.add(copied.isEmpty() ? 1 : copied.get(0));
        }
        if (from != 0 && from < segments.first()) {
            segments.add(from);
        }
    }

    /**
     * Moves {@link #last} to the end of a segment, if that exists. Returns whether it is intact: it is undamaged,
     * belongs to this journal, and reaches its successor or, if it is the newest, the position of every snapshot.
     */
    private boolean scanSegment(long first) throws IOException {
        if (!present.contains(first)) {
            return false;
        }
        Long following = segments.higher(first);
        RecordSelection recordSelection = secrets.encrypt()
                ? new RecordSelection(0, (position, type, data) -> {}, secrets)
                : RecordSelection.NOTHING;
        SegmentScan scan = SegmentScan.of(folder, first, following == null ? 0 : following, recordSelection);
        last = scan.next() - 1;
        return !scan.isDamaged()
                && Objects.requireNonNull(scan.header()).id() == id
                && (following != null || last >= snapshotPosition);
    }

    /** Adds the segment that follows a damaged one in a copy, if it fills a gap or continues an unclean end. */
    private void addSuccessorFromCopies(long first) throws IOException {
        for (Folder each : copies) {
            Long next = new TreeSet<>(Segments.in(each)).higher(first);
            if (next == null) {
                continue;
            }
            Long known = segments.higher(first);
            boolean isNeeded = known == null ? !endsCleanly(first) : next < known;
            if (isNeeded) {
                segments.add(next);
            }
        }
    }

    /**
     * Returns whether a segment shows where its records end, and reaches the position of every snapshot. Records that a
     * copy has beyond that point belong to a history that a restore has abandoned.
     */
    private boolean endsCleanly(long first) throws IOException {
        try (SegmentMerge merge = new SegmentMerge(headerFor(first), Long.MAX_VALUE, secrets)) {
            boolean showsEnd = addOwn(merge, first);
            return showsEnd && merge.end() >= snapshotPosition;
        }
    }

    // ---- rewriting a segment

    /** Merges the intact records of a segment and of its copies, with placeholders for the remaining ones. */
    private void rewrite(long first) throws IOException {
        Long following = segments.higher(first);
        try (SegmentMerge merge =
                new SegmentMerge(headerFor(first), following == null ? Long.MAX_VALUE : following, secrets)) {
            boolean showsEnd = addOwn(merge, first);
            boolean endsCleanly = showsEnd && merge.end() >= snapshotPosition;
            isEndKnown = following != null || endsCleanly;
            if (isEndKnown) {
                last = following != null ? following - 1 : merge.end();
                addCopies(merge, first, last);
            } else {
                addCopies(merge, first, ALL_POSITIONS);
                last = Math.max(merge.end(), snapshotPosition);
            }
            // Placeholders that do not fit go into a further segment, which the loop of run() rewrites next.
            if (last - merge.end() > MAX_PLACEHOLDERS) {
                last = merge.end() + MAX_PLACEHOLDERS;
                segments.add(last + 1);
            }
            lost.putAll(merge.missing(last));
            rewritten.add(first);
            if (writes) {
                merge.write(folder, last);
            }
        }
    }

    /**
     * Adds the records of the store's own segment to a merge. Returns whether that file shows where its records end.
     */
    boolean addOwn(SegmentMerge merge, long first) throws IOException {
        if (!present.contains(first)) {
            return false;
        }
        // A segment is preallocated with zeros. If only zeros follow a record, it is taken as the last one.
        boolean endsInZeros = merge.add(folder.open(Segments.name(first)));
        FileHeader header = header(folder, first);
        boolean isOfThisJournal = merge.size() > 0 || (header != null && header.id() == id);
        return endsInZeros && isOfThisJournal;
    }

    /** Adds the records of one copy after another to a merge, until it has all up to a position. */
    private void addCopies(SegmentMerge merge, long first, long required) throws IOException {
        for (Folder each : copies) {
            if (!merge.missing(required).isEmpty()) {
                addCopy(merge, each, headerFor(first));
            }
        }
    }

    private static void addCopy(SegmentMerge merge, Folder copy, FileHeader wanted) {
        try {
            FileHeader copied = header(copy, wanted.number());
            // Records are merged as stored, so those under another encryption key would be unreadable.
            if (copied == null || copied.key().equals(wanted.key())) {
                merge.add(copy.open(wanted.file()));
            }
        } catch (IOException | StoreException missingOrDamaged) {
            // The next copy may have the remaining records. Records that no copy has are reported as lost.
        }
    }

    // ---- headers

    /** Returns the header of a segment from the store or a copy, or a new one if none has a valid header. */
    FileHeader headerFor(long first) throws IOException {
        for (Folder each : Stream.concat(Stream.of(folder), copies.stream()).toList()) {
            FileHeader header = header(each, first);
            if (header != null && header.id() == id) {
                return header;
            }
        }
        long extent = typical == null ? LogSettings.DEFAULTS.segmentBytes() : typical.extent();
        if (present.contains(first)) {
            try (DataFile file = folder.open(Segments.name(first))) {
                extent = Math.max(extent, file.size() & -Long.BYTES); // Rounds down to the alignment of records.
            }
        }
        // A file's key is derived from its id and number. So the records can be decrypted with this new header,
        // provided that the store's key is unchanged.
        boolean isPlain = typical != null && typical.key().isEmpty();
        StoreEncryption encryption = isPlain ? StoreEncryption.NONE : secrets;
        return encryption.header(FileHeader.Kind.SEGMENT, id, first, extent);
    }

    /** Returns whether a later release has written a file, which must not be taken for damage. */
    static boolean hasLaterFormat(Folder folder) throws IOException {
        for (String each : folder.list().stream().filter(StoreLayout::isData).toList()) {
            try (DataFile file = folder.open(each)) {
                if (FileHeader.isOfLaterFormat(file)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Returns the newest header with the id that most segments have; a segment of another journal is damage. */
    static @Nullable FileHeader typicalHeader(Folder folder) throws IOException {
        Map<Long, Integer> votes = new HashMap<>();
        FileHeader best = null;
        for (long each : Segments.in(folder)) {
            FileHeader header = header(folder, each);
            if (header == null) {
                continue;
            }
            int count = votes.merge(header.id(), 1, Integer::sum);
            if (best == null || header.id() == best.id() || count > votes.getOrDefault(best.id(), 0)) {
                best = header;
            }
        }
        return best;
    }

    /** Returns the header of a segment, or null if the segment is missing or has no valid header. */
    static @Nullable FileHeader header(Folder folder, long first) throws IOException {
        try (DataFile file = folder.open(Segments.name(first))) {
            return FileHeader.readCorrected(file, FileHeader.Kind.SEGMENT, first);
        } catch (NoSuchFileException | StoreException unreadable) {
            return null;
        }
    }
}
