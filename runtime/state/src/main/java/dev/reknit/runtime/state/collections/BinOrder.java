package dev.reknit.runtime.state.collections;

/**
 * The order of the keys within a bin of a {@link java.util.HashMap} depends on how they came there: {@code put} adds behind the others, {@code merge} and its like
 * before them. The changed keys alone do not tell that, so a small table that has got a key is saved whole.
 *
 * @hidden Internal; not part of the API.
 */
public final class BinOrder {
    /** A larger one is not worth that. */
    static final int LONGEST_TABLE = 128;

    static final int MOST_ENTRIES = (int) (LONGEST_TABLE * TableLength.LOAD);

    private BinOrder() {}

    /** Whether a collection is such a table, and has got a key since this was last asked. */
    public static boolean takeChanged(Object collection) {
        if (collection instanceof TrackedHashMap<?, ?> map) {
            return map.size() <= MOST_ENTRIES && map.table().takeAdded();
        }
        return collection instanceof TrackedHashSet<?> set
                && set.size() <= MOST_ENTRIES
                && set.table().takeAdded();
    }
}
