package dev.reknit.runtime.backup;

/**
 * Cuts a stream of bytes into pieces where its content says so. So bytes that are put in somewhere change the piece that they are in, and perhaps the
 * next; all others are cut as before, and known already.
 *
 * <p>A hash of the last 64 bytes moves over the stream, and there is a border where enough of its bits are 0. Up to the usual size of a piece, more of
 * them have to be; behind it, fewer, so that most pieces are near to it (Xia et al., "FastCDC: a Fast and Efficient Content-Defined Chunking
 * Approach for Data Deduplication", USENIX ATC 2016). The first quarter of a piece is not looked at.
 */
final class Chunker {
    /** For the contents of files. */
    static final Chunker FILES = new Chunker(19);

    /** For lists of files, of which each backup changes a few lines. */
    static final Chunker LISTS = new Chunker(15);

    /** A shift by one bit for each byte forgets what was 64 bytes ago. */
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

    private final int least;
    private final int usual;
    private final int most;
    private final long strict;
    private final long lax;

    private Chunker(int bits) {
        usual = 1 << bits;
        least = usual / 4;
        most = usual * 4;
        strict = -1L << (Long.SIZE - bits - 2);
        lax = -1L << (Long.SIZE - bits + 2);
    }

    /** The longest piece in bytes. */
    int most() {
        return most;
    }

    /**
     * How long the piece is that begins at an index.
     *
     * @param to where the bytes end; if that is less than {@link #most} away, the stream ends there, too
     */
    int cut(byte[] bytes, int from, int to) {
        int end = Math.min(to, from + most);
        int border = Math.min(end, from + usual);
        long hash = 0;
        int at = from + least;
        for (; at < border; at++) {
            hash = (hash << 1) + RANDOM[bytes[at] & 0xff];
            if ((hash & strict) == 0) {
                return at + 1 - from;
            }
        }
        for (; at < end; at++) {
            hash = (hash << 1) + RANDOM[bytes[at] & 0xff];
            if ((hash & lax) == 0) {
                return at + 1 - from;
            }
        }
        return end - from;
    }
}
