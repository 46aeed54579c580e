package dev.reknit.runtime.backup;

import dev.reknit.runtime.store.PackedRecord;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;

/** Cuts what is read from files into pieces. For one thread. */
final class ContentWriter {
    private static final int BUFFER = 4 * Chunker.FILES.most();

    /** More in one go takes memory of the system each time. */
    private static final int MOST_AT_ONCE = 256 << 10;

    private final PackWriter packs;
    private byte[] buffer = new byte[8 << 10];

    /** Where bytes come from. */
    @FunctionalInterface
    interface Source {
        /** Reads some bytes, at least one; -1 at the end. */
        int read(byte[] into, int from, int length) throws IOException;
    }

    /** The source failed, and not the repository. */
    static final class UnreadableException extends IOException {
        private static final long serialVersionUID = 1;

        UnreadableException(IOException cause) {
            super(cause.getMessage(), cause);
        }
    }

    /**
     * What has been read.
     *
     * @param pieces their ids, once they are known
     */
    record Stored(List<PieceId> pieces, long bytes) {}

    ContentWriter(PackWriter packs) {
        this.packs = packs;
    }

    /**
     * Reads all that a source has.
     *
     * @param expected how much that will be
     * @throws UnreadableException if the source cannot be read
     */
    Stored write(Source source, long expected, Function<byte[], PackedRecord> packing) throws IOException {
        List<PieceId> pieces = new ArrayList<>();
        long total = 0;
        int filled = 0;
        boolean isEnd = false;
        while (!isEnd || filled > 0) {
            while (!isEnd && filled < BUFFER) {
                if (filled == buffer.length) {
                    buffer = Arrays.copyOf(buffer, Math.min(BUFFER, 4 * filled));
                }
                int room = Math.min(buffer.length - filled, MOST_AT_ONCE);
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

    /** How much is left at the beginning of the buffer, since a border may be behind what was read. */
    private int cut(int filled, boolean isEnd, List<PieceId> pieces, Function<byte[], PackedRecord> packing)
            throws IOException {
        int at = 0;
        while (filled - at >= Chunker.FILES.most() || isEnd && at < filled) {
            int length = Chunker.FILES.cut(buffer, at, filled);
            packs.add(Arrays.copyOfRange(buffer, at, at + length), packing, pieces::add);
            at += length;
        }
        System.arraycopy(buffer, at, buffer, 0, filled - at);
        return filled - at;
    }
}
