package dev.reknit.testkit.crash;

import java.util.Random;

/**
 * Decides which changes without an fsync survive a crash. The seed selects one of six patterns: none; all; all, still
 * in the page cache because only the process died; each sector and directory entry at random; the earlier changes, with
 * the last one torn; or the later changes.
 */
final class Loss {
    private enum Way {
        NOTHING_KEPT,
        ALL_KEPT,
        PROCESS_ONLY,
        BY_COIN,
        EARLIER_KEPT,
        LATER_KEPT
    }

    static final int WAYS = Way.values().length;

    private static final long ODD = 0x9E3779B97F4A7C15L;

    private final Way way;
    private final Random random;
    private final long cut;

    /** A loss among changes that were made at times from {@code first} to {@code last}. */
    Loss(long seed, long first, long last) {
        way = Way.values()[(int) Math.floorMod(seed, (long) WAYS)];
        random = new Random(seed * ODD + last);
        cut = first + (long) (random.nextDouble() * (last - first + 1));
    }

    boolean isOfProcessOnly() {
        return way == Way.PROCESS_ONLY;
    }

    /** Returns whether a sector or directory entry that was changed at this time survives. */
    boolean keeps(long time) {
        return switch (way) {
            case NOTHING_KEPT -> false;
            case ALL_KEPT, PROCESS_ONLY -> true;
            case BY_COIN -> random.nextBoolean();
            case EARLIER_KEPT -> time == cut ? random.nextBoolean() : time < cut;
            case LATER_KEPT -> time == cut ? random.nextBoolean() : time > cut;
        };
    }

    @Override
    public String toString() {
        return way.name().toLowerCase(java.util.Locale.ROOT).replace('_', ' ');
    }
}
