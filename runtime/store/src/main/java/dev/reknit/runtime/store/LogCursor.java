package dev.reknit.runtime.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.zip.CRC32C;

/**
 * Follows a journal that is being written, and reports how far its segments are filled. Each record is read and checked
 * once; no keys are needed. Not thread-safe.
 *
 * @hidden Internal; not part of the API.
 */
public final class LogCursor {
    private static final int WINDOW = 16 << 10;

    private final Folder folder;
    private final NavigableMap<Long, StoreFiles.Part> segments = new TreeMap<>();
    private final CRC32C scratch = new CRC32C();
    private ByteBuffer window = ByteBuffer.allocate(WINDOW);
    private long windowStart;
    private long windowEnd;

    /** The argument {@code from} of the last {@link #advance}. */
    private long needed;

    /** The segment that contains the position {@code needed}. */
    private long first;

    /** Creates a cursor before the first record. */
    public LogCursor(Folder folder) {
        this.folder = folder;
    }

    /** Returns the random id that a journal got when it was created. Its copies have the same id. */
    public static long id(Folder folder) throws IOException {
        long last = Collections.max(Segments.in(folder));
        try (DataFile file = folder.open(Segments.name(last))) {
            return header(folder, file, last).id();
        }
    }

    /**
     * Advances to a record.
     *
     * @param from the first position that is needed
     * @param position a durable position, not lower than that of the last call
     * @return the segments up to that record, oldest first
     * @throws StoreCorruptException if a record is not valid
     */
    public List<StoreFiles.Part> advance(long from, long position) throws IOException {
        if (from != needed) {
            first = Objects.requireNonNullElse(new TreeSet<>(Segments.in(folder)).floor(from), from);
            needed = from;
            segments.headMap(first).clear();
        }
        long segment = segments.isEmpty() ? first : segments.lastKey();
        while (true) {
            StoreFiles.Part part = scan(segment, position);
            segments.put(segment, part);
            if (part.next() > position) {
                return List.copyOf(segments.values());
            }
            if (part.next() == segment || !Segments.in(folder).contains(part.next())) {
                throw new StoreCorruptException(
                        folder.toString(),
                        Flaw.damaged(part.name(), part.end(), "record " + part.next() + " is not valid"));
            }
            segment = part.next();
        }
    }

    private StoreFiles.Part scan(long segment, long position) throws IOException {
        StoreFiles.Part known = segments.get(segment);
        if (known != null && known.next() > position) {
            return known;
        }
        try (DataFile file = folder.open(Segments.name(segment))) {
            FileHeader header = header(folder, file, segment);
            int salt = Frame.salt(header.id());
            long end = known == null ? FileHeader.BYTES : known.end();
            long next = known == null ? segment : known.next();
            windowEnd = 0;
            while (next <= position && end + Frame.HEADER <= header.extent()) {
                int at = load(file, end, Frame.HEADER);
                int length = Frame.length(window, at);
                if (Frame.sequence(window, at) != next || length < 0 || length > header.extent() - end - Frame.HEADER) {
                    break;
                }
                at = load(file, end, Frame.HEADER + length);
                if (!Frame.holds(window, at, salt, scratch)) {
                    break;
                }
                end += Frame.size(length);
                next++;
            }
            return new StoreFiles.Part(header.file(), header.extent(), end, next);
        }
    }

    /** Loads a range of the file into the window if necessary, and returns its offset there. */
    private int load(DataFile file, long offset, int bytes) throws IOException {
        if (offset + bytes > windowEnd) {
            int wanted = Math.max(WINDOW, bytes);
            window = window.capacity() == wanted ? window.clear() : ByteBuffer.allocate(wanted);
            windowStart = offset;
            windowEnd = offset + file.read(offset, window);
        }
        return (int) (offset - windowStart);
    }

    private static FileHeader header(Folder folder, DataFile file, long segment) throws IOException {
        FileHeader header = FileHeader.read(file, FileHeader.Kind.SEGMENT, segment);
        if (header == null) {
            throw new StoreCorruptException(
                    folder.toString(), Flaw.damaged(Segments.name(segment), 0, "its header is not valid"));
        }
        return header;
    }
}
