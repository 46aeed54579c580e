package dev.reknit.runtime.backup;

import dev.reknit.runtime.store.PackedRecord;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;

/** Reads the contents of files, and splits them into chunks. Not thread-safe. */
final class ContentWriter {
    private static final int BUFFER = 4 * Chunker.FILES.maxBytes();

    /** The maximum size of one read. Larger reads allocate native memory each time. */
    private static final int MAX_AT_ONCE = 256 << 10;

    private final PackWriter packs;
    private byte[] buffer = new byte[8 << 10];

    /** A source of bytes. */
    @FunctionalInterface
    interface Source {
        /** Reads at least one byte, and returns the count; -1 at the end. */
        int read(byte[] into, int from, int length) throws IOException;
    }

    /** Thrown when the source fails, as opposed to the repository. */
    static final class UnreadableException extends IOException {
        private static final long serialVersionUID = 1;

        UnreadableException(IOException cause) {
            super(cause.getMessage(), cause);
        }
    }

    /**
     * The stored content of a file.
     *
     * @param pieces the ids of its chunks, which are added as they become known
     */
    record Stored(List<ChunkId> pieces, long bytes) {}

    ContentWriter(PackWriter packs) {
        this.packs = packs;
    }

    /**
     * Reads a source to its end, and stores its chunks.
     *
     * @param expected the expected length
     * @throws UnreadableException if the source cannot be read
     */
    Stored write(Source source, long expected, Function<byte[], PackedRecord> packing) throws IOException {
        List<ChunkId> pieces = new ArrayList<>();
        long total = 0;
        int filled = 0;
        boolean isEnd = false;
        while (!isEnd || filled > 0) {
            while (!isEnd && filled < BUFFER) {
                if (filled == buffer.length) {
                    buffer = Arrays.copyOf(buffer, Math.min(BUFFER, 4 * filled));
                }
                int room = Math.min(buffer.length - filled, MAX_AT_ONCE);
                long left = total > expected ? room : expected - total + 1;
                int read = read(source, filled, (int) Math.min(room, left));
                isEnd = read < 0;
                filled += Math.max(0, read);
                total += Math.max(0, read);
            }
            filled = cut(filled, isEnd, pieces, packing);
        }
        return new Stored(pieces, total);
    }

    private int read(Source source, int at, int length) throws UnreadableException {
        try {
            return source.read(buffer, at, length);
        } catch (IOException e) {
            throw new UnreadableException(e);
        }
    }

    /**
     * Stores the complete chunks in the buffer. Moves the remainder, whose boundary is not known yet, to the front, and
     * returns its length.
     */
    private int cut(int filled, boolean isEnd, List<ChunkId> pieces, Function<byte[], PackedRecord> packing)
            throws IOException {
        int at = 0;
        while (filled - at >= Chunker.FILES.maxBytes() || isEnd && at < filled) {
            int length = Chunker.FILES.cut(buffer, at, filled);
            packs.add(Arrays.copyOfRange(buffer, at, at + length), packing, pieces::add);
            at += length;
        }
        System.arraycopy(buffer, at, buffer, 0, filled - at);
        return filled - at;
    }
}
