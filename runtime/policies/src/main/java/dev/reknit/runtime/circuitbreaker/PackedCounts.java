package dev.reknit.runtime.circuitbreaker;

/**
 * Packs the number of outcomes in a window and the number of marked outcomes into one {@code long}, so that no object
 * is allocated.
 */
final class PackedCounts {
    private PackedCounts() {}

    /** Packs two counts; both are halved until they fit. */
    static long of(long total, long marked) {
        int shift = Math.max(0, 33 - Long.numberOfLeadingZeros(total));
        return (total >>> shift) << 32 | marked >>> shift;
    }

    /** Returns the number of outcomes. */
    static int total(long tally) {
        return (int) (tally >>> 32);
    }

    /** Returns the number of marked outcomes. */
    static int marked(long tally) {
        return (int) tally;
    }

    /**
     * Returns whether the total has reached the minimum, and the share of marked outcomes has reached the ratio. At
     * least one outcome must be marked.
     */
    static boolean reaches(long tally, int volume, double ratio) {
        int total = total(tally);
        // Divides rather than multiplies: 7 / 100.0 equals the literal 0.07, but 0.07 * 100 is more than 7.
        int marked = marked(tally);
        return marked > 0 && total >= volume && marked / (double) total >= ratio;
    }
}
