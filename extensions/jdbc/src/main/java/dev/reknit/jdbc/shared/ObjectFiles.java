package dev.reknit.jdbc.shared;

import dev.reknit.jdbc.folder.FileRow;
import dev.reknit.jdbc.folder.Pieces;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The rows of one object in {@code reknit_file} and {@code reknit_piece}, at one version. A later version shares the
 * unchanged pieces, so it costs only its changes.
 *
 * <p>Each commit stores the {@link #checksum} in the object's row. A process that has added the newer rows to an older
 * version thus knows whether it now has exactly the rows of the database, whatever has happened in between: a failover,
 * a repair, or a commit of an earlier release.
 *
 * <p>An instance is changed only before it is shared, and is thread-safe afterwards.
 */
final class ObjectFiles {
    private static final String SEGMENT = ".log";

    private final NavigableMap<Long, StoredFile> files;
    private final boolean hasContents;

    /** The sum of the hashes of the files. */
    private long checksum;

    /** @param newest null if the file has no pieces */
    private record StoredFile(FileRow row, @Nullable Chunk newest) {
        long sum() {
            return newest == null ? 0 : newest.sum;
        }

        long hash() {
            return mix(mix(mix(mix(0, row.number()), row.name().hashCode()), row.size()), sum());
        }
    }

    /** A piece, with the totals of itself and all earlier pieces of its file. */
    private static final class Chunk {
        final long position;
        final byte[] data;
        final long sum;
        final long end;
        final @Nullable Chunk previous;

        Chunk(long position, byte[] data, long hash, @Nullable Chunk previous) {
            this.position = position;
            this.data = data;
            this.sum = hash + (previous == null ? 0 : previous.sum);
            this.end = Math.max(position + data.length, previous == null ? 0 : previous.end);
            this.previous = previous;
        }
    }

    private ObjectFiles(NavigableMap<Long, StoredFile> files, boolean hasContents) {
        this.files = files;
        this.hasContents = hasContents;
    }

    static ObjectFiles empty() {
        return new ObjectFiles(new TreeMap<>(), true);
    }

    /** Returns a listing of files whose contents are too large to be held in memory. */
    static ObjectFiles withoutContents(List<FileRow> rows) {
        ObjectFiles listing = new ObjectFiles(new TreeMap<>(), false);
        rows.forEach(listing::save);
        return listing;
    }

    // ---- changes

    ObjectFiles copy() {
        ObjectFiles copy = new ObjectFiles(new TreeMap<>(files), hasContents);
        copy.checksum = checksum;
        return copy;
    }

    private void put(StoredFile file) {
        StoredFile before = files.put(file.row.number(), file);
        checksum += file.hash() - (before == null ? 0 : before.hash());
    }

    void save(FileRow row) {
        StoredFile before = files.get(row.number());
        put(new StoredFile(row, before == null ? null : before.newest));
    }

    /** Adds a piece whose number is higher than those of the file's other pieces. The file's row may follow. */
    void add(long file, long position, long number, byte[] data) {
        CRC32C crc = new CRC32C();
        crc.update(data);
        long hash = mix(mix(mix(mix(0, position), number), data.length), crc.getValue());
        StoredFile before = files.getOrDefault(file, new StoredFile(new FileRow(file, "", 0), null));
        put(new StoredFile(before.row, new Chunk(position, data, hash, before.newest)));
    }

    void delete(long file) {
        StoredFile before = files.remove(file);
        checksum -= before == null ? 0 : before.hash();
    }

    /** Replaces the list of files. */
    void list(List<FileRow> rows) {
        Set<Long> gone = new HashSet<>(files.keySet());
        rows.forEach(each -> gone.remove(each.number()));
        gone.forEach(this::delete);
        rows.forEach(this::save);
    }

    // ---- queries

    boolean hasContents() {
        return hasContents;
    }

    /** Returns the files from a number on. */
    List<FileRow> rowsFrom(long file) {
        List<FileRow> rows = new ArrayList<>();
        for (StoredFile each : files.tailMap(file).values()) {
            rows.add(each.row);
        }
        return rows;
    }

    /** Returns the highest number of a file; 0 if there is none. */
    long lastFile() {
        return files.isEmpty() ? 0 : files.lastKey();
    }

    /** Returns the number of the journal segment that was created last; 0 if there is none. */
    long lastSegment() {
        for (StoredFile each : files.descendingMap().values()) {
            if (each.row.name().endsWith(SEGMENT)) {
                return each.row.number();
            }
        }
        return 0;
    }

    /** Returns the position after the last byte that a piece of a file covers. */
    long end(long file) {
        Chunk newest = newest(file);
        return newest == null ? 0 : newest.end;
    }

    private @Nullable Chunk newest(long file) {
        StoredFile stored = files.get(file);
        return stored == null ? null : stored.newest;
    }

    /** Returns a part of a file. Bytes that no piece covers are 0. */
    byte[] read(long file, long position, int length) {
        Deque<Chunk> oldestFirst = new ArrayDeque<>();
        for (Chunk each = newest(file); each != null && each.end > position; each = each.previous) {
            oldestFirst.push(each);
        }
        byte[] bytes = new byte[length];
        oldestFirst.forEach(each -> Pieces.lay(each.data, each.position - position, bytes));
        return bytes;
    }

    long checksum() {
        return checksum;
    }

    /** The finalizer of SplitMix64 (Steele, Lea and Flood, OOPSLA 2014), applied to a running hash. */
    private static long mix(long hash, long value) {
        long mixed = (hash ^ value) + 0x9E3779B97F4A7C15L;
        mixed = (mixed ^ mixed >>> 30) * 0xBF58476D1CE4E5B9L;
        mixed = (mixed ^ mixed >>> 27) * 0x94D049BB133111EBL;
        return mixed ^ mixed >>> 31;
    }

    /** Returns whether these files are the earlier ones, with nothing but further journal records. */
    boolean continues(ObjectFiles earlier) {
        if (!hasContents || !earlier.hasContents) {
            return false;
        }
        long segment = earlier.lastSegment();
        for (StoredFile before : earlier.files.values()) {
            long file = before.row.number();
            StoredFile now = files.get(file);
            if (now == before) {
                continue;
            }
            if (now == null || !now.row.equals(before.row)) {
                return false;
            }
            if ((file == segment ? sumBefore(now, earlier.end(file)) : now.sum()) != before.sum()) {
                return false;
            }
        }
        if (files.size() == earlier.files.size()) {
            return true;
        }
        List<FileRow> added = rowsFrom(earlier.lastFile() + 1);
        return files.size() == earlier.files.size() + added.size()
                && added.stream().allMatch(each -> each.name().endsWith(SEGMENT));
    }

    /** Returns whether the last segment of earlier files is still there, but begins with other commits. */
    boolean contradicts(ObjectFiles earlier) {
        long segment = earlier.lastSegment();
        StoredFile before = earlier.files.get(segment);
        StoredFile now = files.get(segment);
        return before != null && now != null && sumBefore(now, earlier.end(segment)) != before.sum();
    }

    private static long sumBefore(StoredFile file, long position) {
        Chunk common = file.newest;
        while (common != null && common.position >= position) {
            common = common.previous;
        }
        return common == null ? 0 : common.sum;
    }
}
