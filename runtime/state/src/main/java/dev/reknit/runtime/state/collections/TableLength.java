package dev.reknit.runtime.state.collections;

import java.util.HashMap;
import java.util.HashSet;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Models the table length of a {@link java.util.HashMap}, which the map does not expose. The iteration order depends on
 * it, so a map that is loaded from a store needs a table of the same length. A <i>length</i> is one of:
 *
 * <ul>
 *   <li>A power of two: the length of the allocated table.
 *   <li>0: there is no table yet, and the first insertion allocates one of the default length.
 *   <li>A negated power of two: there is no table yet, but the constructor has requested this length.
 *   <li>{@code UNKNOWN}: the map has another load factor than the default, which is not modelled.
 * </ul>
 *
 * <p>A tracked map or set holds its length as an {@code int}, which passes through these steps:
 *
 * <ol>
 *   <li>It starts as 0 or as {@code requested}, and follows the JDK's resizing through {@code afterPut} and
 *       {@code afterPutAll}.
 *   <li>When the collection is saved, {@link #expected(Object, int)} expresses the length as a number of entries.
 *   <li>When it is loaded, {@link #capacity} turns that number into a constructor argument, and {@link #restore} grows
 *       a collection that already exists.
 * </ol>
 *
 * <p>For example, a map that grew to length 64 keeps that length when only two entries are left. Its expected size is
 * 24, which gives the capacity 33, which {@code HashMap} rounds up to 64.
 *
 * @hidden Internal; not part of the API.
 */
public final class TableLength {
    static final float LOAD = 0.75f;

    /** The length for a map with any other load factor. */
    static final int UNKNOWN = Integer.MIN_VALUE;

    private static final int DEFAULT_LENGTH = 16;
    private static final int MAX_LENGTH = 1 << 30;

    private TableLength() {}

    // ---- following the resizing of the JDK

    /** Returns the length for a new map with an initial capacity. */
    static int requested(int capacity) {
        return -ceilingPowerOfTwo(capacity);
    }

    /** Returns the length after an insertion that brings the map to this size. */
    static int afterPut(int length, int size) {
        int allocated = allocated(length);
        while (size > maxEntries(allocated) && allocated < MAX_LENGTH) {
            allocated <<= 1;
        }
        return allocated;
    }

    /** Returns the length that {@code putAll} chooses before it adds this many entries. */
    static int afterPutAll(int length, int incoming) {
        if (incoming == 0) {
            return length;
        }
        if (length <= 0) {
            return initialLength(length, incoming, /* smallestTable= */ true);
        }
        int longer = length;
        while (incoming > maxEntries(longer) && longer < MAX_LENGTH) {
            longer <<= 1;
        }
        return longer;
    }

    /**
     * Returns the length that {@code putAll} gives a map without a table: enough for the entries, and at least the
     * requested one.
     */
    private static int initialLength(int negatedRequest, int incoming, boolean smallestTable) {
        float least = smallestTable ? (float) Math.ceil(incoming / (double) LOAD) : incoming / LOAD + 1;
        return (int) least > -negatedRequest ? ceilingPowerOfTwo((int) least) : -negatedRequest;
    }

    /** Returns whether the result of {@link #afterPutAll} differs from that of Java 17, which may have written the store. */
    static boolean dependsOnVersion(int length, int incoming) {
        return length <= 0
                && incoming > 0
                && initialLength(length, incoming, /* smallestTable= */ true)
                        != initialLength(length, incoming, /* smallestTable= */ false);
    }

    /** Returns whether a table holds this many entries without growing. */
    static boolean hasRoom(int length, int size) {
        return size <= maxEntries(allocated(length));
    }

    /** Returns whether two lengths differ, counting a missing table as the one that the first insertion allocates. */
    static boolean differs(int before, int now) {
        return allocated(now) != allocated(before);
    }

    // ---- saving and loading

    /**
     * Returns the <i>expected size</i> to store for a collection: a size from which {@link #capacity} recreates a table
     * of the same length. For an untracked collection, the default length for its size is assumed.
     */
    public static int expected(Object collection, int size) {
        if (collection instanceof TrackedHashMap<?, ?> map) {
            return expectedSize(map.table().tableLength(), size);
        } else if (collection instanceof TrackedHashSet<?> set) {
            return expectedSize(set.table().tableLength(), size);
        } else if (collection instanceof ConcurrentHashMap) {
            // ConcurrentHashMap resizes one entry sooner than HashMap.
            return expectedSize(afterPut(0, size + 1), size);
        }
        return collection.getClass() == HashMap.class || collection.getClass() == HashSet.class
                ? expectedSize(afterPut(0, size), size)
                : size;
    }

    /** Returns 3/8 of the length, rounded up. {@link #capacity} makes that just over half, which HashMap rounds up. */
    private static int expectedSize(int length, int size) {
        if (length == UNKNOWN) {
            return size;
        }
        return length == 0 ? 0 : (int) ((3L * allocated(length) + 7) / 8);
    }

    /**
     * Returns the initial capacity for a stored {@linkplain #expected expected size}. The table is not resized while it
     * is filled.
     */
    public static int capacity(int expected) {
        return (int) Math.min(MAX_LENGTH, expected * 4L / 3 + 1);
    }

    /**
     * Gives an empty collection the table length for a stored {@linkplain #expected expected size}. A map's table is
     * allocated in any case, since {@code putAll} would choose another length for a map without a table. A set has no
     * such method, so it is grown only if its table is too short.
     */
    public static void restore(Object collection, int expected) {
        if (expected == 0) {
            return;
        }
        // This is one entry more than a table of half the wanted length can hold.
        int entriesToForceLength = maxEntries(ceilingPowerOfTwo(capacity(expected)) / 2) + 1;
        if (collection instanceof TrackedHashMap<?, ?> map && map.table().tableLength() != UNKNOWN) {
            map.growFor(entriesToForceLength);
        } else if (collection instanceof TrackedHashSet<?> set
                && isTooShort(set.table().tableLength(), entriesToForceLength)) {
            set.growFor(entriesToForceLength);
        }
    }

    private static boolean isTooShort(int length, int size) {
        return length != UNKNOWN && !hasRoom(length, size);
    }

    // ---- arithmetic

    /** Returns the length of the table, or of the one that the first insertion will allocate. */
    private static int allocated(int length) {
        return length == 0 ? DEFAULT_LENGTH : Math.abs(length);
    }

    private static int maxEntries(int length) {
        return (int) (length * LOAD);
    }

    private static int ceilingPowerOfTwo(int capacity) {
        if (capacity <= 1) {
            return 1;
        }
        return capacity >= MAX_LENGTH ? MAX_LENGTH : Integer.highestOneBit(capacity - 1) << 1;
    }
}
