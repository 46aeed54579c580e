package dev.reknit.runtime.store;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * File-level access to a store, for backups and shipping: copying a store that is in use, truncating or erasing its
 * log, comparing copies of a segment, and inspecting a folder.
 *
 * <p>A store has two kinds of data files. <i>Snapshots</i> hold its checkpoints. <i>Segments</i> hold its log, which
 * messages call the journal; each is named after the position of its first record.
 *
 * @hidden Internal; not part of the API.
 */
public final class StoreFiles {
    /**
     * The maximum number of passes. Each pass copies only new data, and the last pass must end before the store's next
     * snapshot.
     */
    private static final int MAX_PASSES = 500;

    private StoreFiles() {}

    /**
     * One file at the time it was copied.
     *
     * @param bytes its size
     * @param end the offset after its last record; the rest is zeros, or about to be written
     * @param next the number after that of its last record; 0 for a snapshot
     */
    public record Part(String name, long bytes, long end, long next) {
        /** Returns whether the part covers the whole file, so that later passes can skip that file. */
        private boolean isComplete() {
            return end == bytes;
        }
    }

    /** Receives files to copy. A file that has grown is passed again. */
    @FunctionalInterface
    public interface Taker {
        /** Copies a file up to the end of the part. */
        void take(Part part, DataFile file) throws IOException;
    }

    // ---- copying a store that is in use

    /**
     * Copies a store that may be in use, without its lock. The application creates and deletes files meanwhile, so
     * passes repeat until no snapshot is added or deleted during one. The copy then has all data that was
     * acknowledged when it began.
     *
     * @return the files that form a consistent store; any other copied files are obsolete
     * @throws StoreCorruptException if the log is damaged
     */
    public static List<Part> read(Folder folder, Taker taker) throws IOException {
        Map<String, Part> taken = new HashMap<>();
        for (int pass = 0; pass < MAX_PASSES; pass++) {
            List<Part> parts = copyPass(folder, taken, taker);
            if (parts != null) {
                return parts;
            }
        }
        throw new StoreException(
                "Cannot read the store in " + folder
                        + ": its checkpoints are replaced faster than they can be read. Try again under lower load.",
                null);
    }

    /**
     * Makes one pass; returns null if a file was created or deleted meanwhile. Once the end of the log is fixed,
     * changes to snapshots no longer matter, since the log before that end is immutable.
     */
    private static @Nullable List<Part> copyPass(Folder folder, Map<String, Part> taken, Taker taker)
            throws IOException {
        List<Part> parts = new ArrayList<>();
        try {
            List<Long> snapshots = Snapshots.numbers(folder);
            for (long each : snapshots) {
                parts.add(copyIfChanged(folder, Snapshot.file(each), /* last= */ null, /* next= */ 0, taken, taker));
            }
            List<Long> segmentStarts = Segments.in(folder);
            SegmentScan last = segmentStarts.isEmpty() ? null : StoreCopy.scanNewest(folder, segmentStarts.getLast());
            if (!Snapshots.numbers(folder).equals(snapshots)) {
                return null;
            }
            for (int i = 0; i < segmentStarts.size(); i++) {
                boolean isLast = i == segmentStarts.size() - 1;
                long next = isLast ? 0 : segmentStarts.get(i + 1);
                parts.add(copyIfChanged(
                        folder, Segments.name(segmentStarts.get(i)), isLast ? last : null, next, taken, taker));
            }
            return parts;
        } catch (NoSuchFileException gone) {
            return null;
        }
    }

    /**
     * Passes a file to the taker, unless it is unchanged since an earlier pass. {@code last} is the scan of the file if
     * it is the newest segment, and otherwise null.
     */
    private static Part copyIfChanged(
            Folder folder, String name, @Nullable SegmentScan last, long next, Map<String, Part> taken, Taker taker)
            throws IOException {
        Part known = taken.get(name);
        if (known != null && known.isComplete()) {
            return known;
        }
        try (DataFile file = folder.open(name)) {
            long bytes = file.size();
            Part part =
                    last == null ? new Part(name, bytes, bytes, next) : new Part(name, bytes, last.end(), last.next());
            if (!part.equals(known)) {
                taker.take(part, file);
                taken.put(name, part);
            }
            return part;
        }
    }

    // ---- truncating and erasing the log

    /**
     * Returns a view of a store whose log is truncated after a position. Snapshots are unchanged.
     *
     * @param folder the folder of a store that nobody writes to
     */
    public static Folder until(Folder folder, long position) throws IOException {
        return until(folder, position, Set.of());
    }

    /** As {@link #until(Folder, long)}, and also hides the given files. */
    public static Folder until(Folder folder, long position, Set<String> without) throws IOException {
        NavigableSet<Long> segmentStarts = new TreeSet<>(Segments.in(folder));
        Long last = segmentStarts.floor(position);
        if (last == null) {
            throw new IOException("its journal has no position " + position);
        }
        try (DataFile file = folder.open(Segments.name(last))) {
            FileHeader header = header(file, last);
            Frames frames = new Frames(file, header.extent(), header.id(), last);
            while (frames.nextSequence() <= position) {
                if (!frames.next()) {
                    throw new IOException("its journal has no position " + position);
                }
            }
            return new LogPrefix(folder, last, frames.nextOffset(), without);
        }
    }

    /**
     * Rewrites records of a log that is not open.
     *
     * @param from the first position to examine
     * @param keys the keys of an encrypted log; otherwise null
     */
    public static void erase(Folder folder, long from, @Nullable KeyProvider keys, RecordEraser eraser)
            throws IOException {
        List<Long> segmentStarts = Segments.in(folder);
        for (int i = 0; i < segmentStarts.size(); i++) {
            long first = segmentStarts.get(i);
            boolean isLast = i == segmentStarts.size() - 1;
            long following = isLast
                    ? SegmentScan.of(folder, first, 0, RecordSelection.NOTHING).next()
                    : segmentStarts.get(i + 1);
            if (following > from) {
                RecordEraser later =
                        (position, type, data) -> position < from ? null : eraser.remains(position, type, data);
                SegmentErasure.erase(folder, first, following, new StoreEncryption(keys), later, null);
            }
        }
    }

    // ---- comparing copies of a segment

    /**
     * Returns whether a later copy of a segment contains all records of an earlier one, apart from erasures.
     *
     * @param first the number in the segment's name
     */
    public static boolean goesOn(DataFile earlier, DataFile later, long first) throws IOException {
        return RecordComparison.continues(earlier, later, first, /* allowsErasure= */ true);
    }

    /**
     * As {@link #goesOn}, but every record must be unchanged. A shorter record of a diverged copy is otherwise
     * indistinguishable from an erased one.
     */
    public static boolean continuesExactly(DataFile earlier, DataFile later, long first) throws IOException {
        return RecordComparison.continues(earlier, later, first, /* allowsErasure= */ false);
    }

    /**
     * Returns by how many bytes a repair has shortened the part of a segment that an earlier copy covers. A repair
     * replaces each lost record with a placeholder. Returns 0 unless every record of the copy is, in the segment,
     * either unchanged or such a placeholder.
     *
     * @param end the end of the segment's durable records
     * @param copyEnd the number of bytes that were copied
     */
    public static long lostBytes(DataFile segment, long end, DataFile copy, long copyEnd, String name)
            throws IOException {
        long first = Long.parseLong(name.substring(0, name.indexOf('.')));
        return RecordComparison.lostBytes(segment, end, copy, copyEnd, first);
    }

    // ---- inspecting a folder

    /** Returns whether the last record of a log is the mark of a clean close. */
    public static boolean endsWithClose(Folder folder) throws IOException {
        List<Long> segmentStarts = Segments.in(folder);
        SegmentScan last = segmentStarts.isEmpty()
                ? null
                : SegmentScan.of(folder, segmentStarts.getLast(), 0, RecordSelection.NOTHING);
        return last != null && last.next() > last.first() && last.closed();
    }

    /** Returns the total size of the log and the snapshots. The store may be in use. */
    public static long bytes(Folder folder) throws IOException {
        List<String> names = new ArrayList<>();
        Segments.in(folder).forEach(each -> names.add(Segments.name(each)));
        Snapshots.numbers(folder).forEach(each -> names.add(Snapshot.file(each)));
        long bytes = 0;
        for (String each : names) {
            try (DataFile file = folder.open(each)) {
                bytes += file.size();
            } catch (NoSuchFileException gone) {
                // The application has deleted the file.
            }
        }
        return bytes;
    }

    /**
     * Returns the settings for appending to a log. They include the keys only if the log's newest segment is encrypted.
     */
    public static FolderStoreSettings settings(Folder folder, @Nullable KeyProvider keys) throws IOException {
        long last = Collections.max(Segments.in(folder));
        try (DataFile file = folder.open(Segments.name(last))) {
            FileHeader header = header(file, last);
            // A store's first segment may be deliberately small; its size then says nothing about later segments.
            boolean isSmallFirst = last == 1 && header.extent() == FolderStore.SMALL_SEGMENT;
            LogSettings log =
                    isSmallFirst ? LogSettings.DEFAULTS : LogSettings.DEFAULTS.withSegmentBytes((int) header.extent());
            return new FolderStoreSettings(log, header.key().isEmpty() ? null : keys, /* compression= */ false);
        }
    }

    /** Returns whether the log is encrypted. */
    public static boolean isEncrypted(Folder folder) throws IOException {
        for (long each : Segments.in(folder)) {
            try (DataFile file = folder.open(Segments.name(each))) {
                if (!header(file, each).key().isEmpty()) {
                    return true;
                }
            }
        }
        return false;
    }

    private static FileHeader header(DataFile segment, long first) throws IOException {
        FileHeader header = FileHeader.read(segment, FileHeader.Kind.SEGMENT, first);
        if (header == null) {
            throw new IOException(Segments.name(first) + " has no valid header");
        }
        return header;
    }

    /** A view of a folder whose log ends at the offset {@code end} of the segment that starts at {@code last}. */
    private static final class LogPrefix extends ReadFolder {
        private final Folder folder;
        private final long last;
        private final Set<String> without;
        private final long end;

        LogPrefix(Folder folder, long last, long end, Set<String> without) {
            this.without = without;
            this.folder = folder;
            this.last = last;
            this.end = end;
        }

        @Override
        public List<String> list() throws IOException {
            List<Long> later =
                    Segments.in(folder).stream().filter(each -> each > last).toList();
            List<String> names = new ArrayList<>(folder.list());
            later.forEach(each -> names.remove(Segments.name(each)));
            names.removeAll(without);
            names.removeIf(JournalBounds::isName);
            return names;
        }

        @Override
        public DataFile open(String name) throws IOException {
            DataFile file = folder.open(name);
            return name.equals(Segments.name(last)) ? new FilePrefix(file, end, /* ownsFile= */ true) : file;
        }

        @Override
        public void close() throws IOException {
            folder.close();
        }

        @Override
        public String toString() {
            return folder.toString();
        }
    }
}
