package dev.reknit.runtime.state.collections;

/**
 * Preserves the order of keys within the bins of a small {@link java.util.HashMap}. That order depends on how a key was
 * added: {@code put} appends to a bin, while {@code merge} and similar methods prepend. The changed keys alone do not
 * reveal it, so a small table is written to the store whole after an insertion.
 *
 * @hidden Internal; not part of the API.
 */
public final class BinOrder {
    /** The length of the largest table that is worth saving whole. */
    static final int LONGEST_TABLE = 128;

    static final int MAX_ENTRIES = (int) (LONGEST_TABLE * TableLength.LOAD);

    private BinOrder() {}

    /**
     * Returns whether a collection is a small hash table that has had an insertion since the last call of this method.
     */
    public static boolean takeChanged(Object collection) {
        if (collection instanceof TrackedHashMap<?, ?> map) {
            return map.size() <= MAX_ENTRIES && map.table().takeAdded();
        }
        return collection instanceof TrackedHashSet<?> set
                && set.size() <= MAX_ENTRIES
                && set.table().takeAdded();
    }
}
