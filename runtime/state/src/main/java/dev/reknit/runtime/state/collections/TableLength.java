package dev.reknit.runtime.state.collections;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * How long the table of a {@link java.util.HashMap} is, which the map does not tell: its iteration order depends on it, so a map that is read from a
 * store needs a table of the same length. A length of 0 is that of a map that has no table yet; one that was asked for and not made yet is
 * negative. Only for the usual load.
 *
 * @hidden Internal; not part of the API.
 */
public final class TableLength {
    static final float LOAD = 0.75f;

    /** Of a map with another load. */
    static final int UNKNOWN = Integer.MIN_VALUE;

    private static final int USUAL = 16;
    private static final int MOST = 1 << 30;

    /** Whether the table of a copy is no longer than it has to be, as in Java 19, and in later updates of former ones. */
    private static final boolean ROUNDS_UP = isCopyShort();

    private TableLength() {}

    /** Twelve fit into a table of 16, where the last of these keys comes second. */
    private static boolean isCopyShort() {
        Map<Integer, Integer> map = new HashMap<>();
        for (int key = 0; key < 11; key++) {
            map.put(key, key);
        }
        map.put(USUAL, USUAL);
        return List.copyOf(new HashMap<>(map).keySet()).get(1) == USUAL;
    }

    /** That of a map with an initial capacity. */
    static int asked(int capacity) {
        return -powerFrom(capacity);
    }

    private static int powerFrom(int capacity) {
        return capacity <= 1 ? 1 : capacity >= MOST ? MOST : Integer.highestOneBit(capacity - 1) << 1;
    }

    private static int made(int length) {
        return length == 0 ? USUAL : Math.abs(length);
    }

    private static int most(int length) {
        return (int) (length * LOAD);
    }

    /** After something was put in, so that there are so many. */
    static int put(int length, int size) {
        int made = made(length);
        while (size > most(made) && made < MOST) {
            made <<= 1;
        }
        return made;
    }

    /** Whether there is room for so many. */
    static boolean hasRoom(int length, int size) {
        return size <= most(made(length));
    }

    /** Before so many others are put in at once. */
    static int putAll(int length, int others) {
        if (others == 0) {
            return length;
        }
        if (length <= 0) {
            return first(length, others, ROUNDS_UP);
        }
        int longer = length;
        while (others > most(longer) && longer < MOST) {
            longer <<= 1;
        }
        return longer;
    }

    private static int first(int asked, int others, boolean roundsUp) {
        float least = roundsUp ? (float) Math.ceil(others / (double) LOAD) : others / LOAD + 1;
        return (int) least > -asked ? powerFrom((int) least) : -asked;
    }

    /** Whether {@link #putAll} is another in other versions of Java. */
    static boolean dependsOnVersion(int length, int others) {
        return length <= 0 && others > 0 && first(length, others, true) != first(length, others, false);
    }

    /**
     * How many elements a store is to say that a collection has, so that it is made with a table of the same length again. Of those that do not log
     * their changes, what is usual is taken.
     */
    public static int expected(Object collection, int size) {
        if (collection instanceof TrackedHashMap<?, ?> map) {
            return expected(map.table().tableLength(), size);
        } else if (collection instanceof TrackedHashSet<?> set) {
            return expected(set.table().tableLength(), size);
        } else if (collection instanceof ConcurrentHashMap) {
            return expected(put(0, size + 1), size); // It grows one sooner.
        }
        return collection.getClass() == HashMap.class || collection.getClass() == HashSet.class
                ? expected(put(0, size), size)
                : size;
    }

    /** The initial capacity of a hash table that a store {@linkplain #expected says} so many of. Nothing is moved while it is filled. */
    public static int capacity(int expected) {
        return (int) Math.min(MOST, expected * 4L / 3 + 1);
    }

    /**
     * Gives an empty collection the table of the one that a store {@linkplain #expected says} so many of. That of a map is made at once: {@code putAll} would
     * choose another length for it.
     */
    public static void restore(Object collection, int expected) {
        if (expected == 0) {
            return;
        }
        int filling = most(powerFrom(capacity(expected)) / 2) + 1;
        if (collection instanceof TrackedHashMap<?, ?> map && map.table().tableLength() != UNKNOWN) {
            map.growFor(filling);
        } else if (collection instanceof TrackedHashSet<?> set
                && isTooShort(set.table().tableLength(), filling)) {
            set.growFor(filling);
        }
    }

    private static boolean isTooShort(int length, int size) {
        return length != UNKNOWN && !hasRoom(length, size);
    }

    /** Whether a table has grown, or was made with another length than one key would have given it. */
    static boolean differs(int before, int now) {
        return made(now) != made(before);
    }

    private static int expected(int length, int size) {
        return length == UNKNOWN ? size : length == 0 ? 0 : (int) ((3L * made(length) + 7) / 8);
    }
}
