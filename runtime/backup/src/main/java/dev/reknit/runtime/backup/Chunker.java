package dev.reknit.runtime.backup;

/**
 * Splits a byte stream into content-defined chunks. An insertion changes only the chunk that contains it, and perhaps
 * the next; all others keep their boundaries, and so are deduplicated.
 *
 * <p>A rolling hash covers the last 64 bytes, and a chunk ends where enough of its bits are 0. More bits are required
 * before the target size and fewer after it, so that most chunks are close to that size (Xia et al., "FastCDC: a Fast
 * and Efficient Content-Defined Chunking Approach for Data Deduplication", USENIX ATC 2016). The first quarter of the
 * target size is skipped.
 */
final class Chunker {
    /** For the contents of files. */
    static final Chunker FILES = new Chunker(19);

    /** For file lists, in which each backup changes a few entries. */
    static final Chunker LISTS = new Chunker(15);

    /** A random value for each byte. The hash shifts by one bit for each byte, so a byte drops out after 64 others. */
    private static final long[] RANDOM = new long[256];

    static {
        long state = 0;
        for (int i = 0; i < RANDOM.length; i++) {
            state += 0x9E3779B97F4A7C15L;
            long mixed = (state ^ (state >>> 30)) * 0xBF58476D1CE4E5B9L;
            mixed = (mixed ^ (mixed >>> 27)) * 0x94D049BB133111EBL;
            RANDOM[i] = mixed ^ (mixed >>> 31);
        }
    }

    private final int minBytes;
    private final int targetBytes;
    private final int maxBytes;
    private final long strictMask;
    private final long laxMask;

    /** Creates a chunker whose target size is 2 to the power of {@code bits} bytes. */
    private Chunker(int bits) {
        targetBytes = 1 << bits;
        minBytes = targetBytes / 4;
        maxBytes = targetBytes * 4;
        strictMask = -1L << (Long.SIZE - bits - 2);
        laxMask = -1L << (Long.SIZE - bits + 2);
    }

    /** Returns the maximum length of a chunk, in bytes. */
    int maxBytes() {
        return maxBytes;
    }

    /**
     * Returns the length of the chunk that begins at an index.
     *
     * @param to the end of the available bytes; if fewer than {@link #maxBytes} are available, it must be the end of the
     *     stream
     */
    int cut(byte[] bytes, int from, int to) {
        int end = Math.min(to, from + maxBytes);
        int border = Math.min(end, from + targetBytes);
        long hash = 0;
        int at = from + minBytes;
        for (; at < border; at++) {
            hash = (hash << 1) + RANDOM[bytes[at] & 0xff];
            if ((hash & strictMask) == 0) {
                return at + 1 - from;
            }
        }
        for (; at < end; at++) {
            hash = (hash << 1) + RANDOM[bytes[at] & 0xff];
            if ((hash & laxMask) == 0) {
                return at + 1 - from;
            }
        }
        return end - from;
    }
}
