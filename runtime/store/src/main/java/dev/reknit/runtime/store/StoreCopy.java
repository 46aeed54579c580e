package dev.reknit.runtime.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Copies a store that may be in use, without taking its lock. Its owner creates and deletes files meanwhile, so the
 * copy is made in incremental passes, until no snapshot (checkpoint file) is added or deleted during one. The copy then
 * has every record that was acknowledged when it began.
 *
 * <p>Segments get their headers last, so every reader rejects an unfinished copy as damaged.
 *
 * @hidden Internal; not part of the API.
 */
public final class StoreCopy {
    /** The {@linkplain UnfinishedRestore#note note} in the folder of a copy that is not finished; eight bytes long. */
    public static final String NOTE = "0 a copy";

    private static final int CHUNK = 1 << 20;

    /**
     * The maximum number of passes. Each pass copies only new data, and the last pass must end before the store's next
     * checkpoint.
     */
    private static final int MAX_PASSES = 500;

    /**
     * How many scans must find the same flaw before it counts as damage. A write in progress may look like damage, but
     * real damage is the same in each scan.
     */
    private static final int CONFIRMING_SCANS = 5;

    private static final long BETWEEN_SCANS_NANOS = 20_000_000;

    private final Folder from;
    private final Folder to;

    /** The offset up to which each segment has been copied. */
    private final Map<Long, Long> segments = new LinkedHashMap<>();

    /** The header of each segment, which {@link #finish} writes. */
    private final Map<Long, ByteBuffer> headers = new HashMap<>();

    /** The numbers of the snapshots that have been copied. */
    private final Set<Long> snapshots = new HashSet<>();

    private StoreCopy(Folder from, Folder to) {
        this.from = from;
        this.to = to;
    }

    /**
     * Copies a store. An encrypted store stays encrypted, and needs the same keys.
     *
     * @param from is not changed
     * @param to an empty folder
     * @throws StoreCorruptException if the log is damaged; the copy is unfinished
     * @throws StoreException if a file cannot be read or written, or checkpoints are replaced faster than they can be
     *     copied; the copy is unfinished
     */
    public static void make(Folder from, Folder to) {
        try {
            JournalBounds.require(from);
            StoreCopy copy = new StoreCopy(from, to);
            int passes = 1;
            while (!copy.pass()) {
                if (++passes > MAX_PASSES) {
                    throw new StoreException(
                            "Cannot copy the store in " + from
                                    + ": its checkpoints are replaced faster than they can be copied. Try again"
                                    + " under lower load.",
                            null);
                }
            }
            copy.finish();
            JournalBounds.reset(to);
            CopyId.assign(to);
        } catch (IOException e) {
            throw new StoreException(
                    "Cannot copy the store in " + from + " to " + to + ": " + IoErrorAdvice.on(e) + ".", e);
        }
    }

    /** Describes the process that has the store in a directory open; null if there is none. Changes nothing. */
    public static @Nullable String holder(Path folder) throws IOException {
        return FolderLock.holder(folder.toRealPath());
    }

    /**
     * Copies new data, and returns whether the copy is consistent. The checkpoints are listed first, so that the copied
     * log extends to the position of each of them.
     */
    private boolean pass() throws IOException {
        List<Long> snapshotNumbers = Snapshots.numbers(from);
        List<Long> segmentStarts = Segments.in(from);
        try {
            for (long each : snapshotNumbers) {
                if (!snapshots.contains(each)) {
                    String name = Segments.name(each, Snapshot.SUFFIX);
                    copyAll(name);
                    snapshots.add(each);
                }
            }
            for (int i = 0; i < segmentStarts.size(); i++) {
                copySegment(segmentStarts.get(i), i == segmentStarts.size() - 1);
            }
        } catch (NoSuchFileException gone) {
            return false;
        }
        boolean isConsistent = Snapshots.numbers(from).equals(snapshotNumbers)
                && Segments.in(from).containsAll(segmentStarts);
        if (isConsistent) {
            deleteObsolete(snapshotNumbers, segmentStarts);
        }
        return isConsistent;
    }

    private void copyAll(String name) throws IOException {
        try (DataFile original = from.open(name);
                DataFile copy = to.create(name)) {
            copy(original, copy, 0, original.size());
            copy.force();
        }
    }

    /** Copies the records of a segment that earlier passes have not copied, and keeps its header for the end. */
    private void copySegment(long first, boolean isLast) throws IOException {
        String name = Segments.name(first);
        long done = segments.getOrDefault(first, 0L);
        try (DataFile original = from.open(name)) {
            long size = original.size();
            if (done == size) {
                return;
            }
            // Bytes after the last valid record are being written, or were torn by a crash.
            long end = isLast ? scanNewest(from, first).end() : size;
            if (done == 0) {
                ByteBuffer header = ByteBuffer.allocate(FileHeader.BYTES);
                original.read(0, header);
                headers.put(first, header.flip());
            }
            try (DataFile copy = done == 0 ? to.create(name) : to.open(name)) {
                copy(original, copy, Math.max(done, FileHeader.BYTES), end);
                Segments.zero(copy, end, size);
                copy.force();
            }
            segments.put(first, end);
        }
    }

    /** Scans the last segment of a log that may be in use. Throws only if several scans show the same damage. */
    static SegmentScan scanNewest(Folder from, long first) throws IOException {
        SegmentScan scan = SegmentScan.of(from, first, 0, RecordSelection.NOTHING);
        int same = 1;
        while (scan.flaw() != null && scan.flaw().isDamage()) {
            if (same == CONFIRMING_SCANS) {
                throw new StoreCorruptException(from.toString(), scan.flaw());
            }
            LockSupport.parkNanos(BETWEEN_SCANS_NANOS);
            SegmentScan again = SegmentScan.of(from, first, 0, RecordSelection.NOTHING);
            same = scan.flaw().equals(again.flaw()) ? same + 1 : 1;
            scan = again;
        }
        return scan;
    }

    /** Deletes from the copy the files that the store has deleted since the copy began. */
    private void deleteObsolete(List<Long> snapshotNumbers, List<Long> segmentStarts) throws IOException {
        for (long each : Snapshots.numbers(to)) {
            if (!snapshotNumbers.contains(each)) {
                to.delete(Segments.name(each, Snapshot.SUFFIX));
            }
        }
        for (long each : Segments.in(to)) {
            if (!segmentStarts.contains(each)) {
                to.delete(Segments.name(each));
                segments.remove(each);
            }
        }
    }

    /** Writes the headers of the segments, which makes the copy valid. */
    private void finish() throws IOException {
        to.sync();
        for (long each : segments.keySet()) {
            try (DataFile copy = to.open(Segments.name(each))) {
                copy.write(0, Objects.requireNonNull(headers.get(each)));
                copy.force();
            }
        }
        to.sync();
    }

    private static void copy(DataFile from, DataFile to, long begin, long end) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocateDirect((int) Math.min(CHUNK, Math.max(1, end - begin)));
        for (long at = begin; at < end; ) {
            bytes.clear().limit((int) Math.min(bytes.capacity(), end - at));
            int read = from.read(at, bytes);
            if (read <= 0) {
                throw new IOException("a file became shorter while it was copied");
            }
            to.write(at, bytes.flip());
            at += read;
        }
    }
}
