package dev.reknit.testkit.crash;

import java.util.Random;

/**
 * Decides which changes that were not fsynced survive a crash. The seed selects one of six patterns:
 *
 * <ul>
 *   <li>No change survives.
 *   <li>All changes survive.
 *   <li>Only the process died, so all changes are still in the page cache.
 *   <li>Each sector and directory entry survives at random.
 *   <li>The earlier changes survive, and the last of them is torn.
 *   <li>The later changes survive.
 * </ul>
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

    /** Creates a loss pattern for changes that were made at times from {@code first} to {@code last}. */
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
