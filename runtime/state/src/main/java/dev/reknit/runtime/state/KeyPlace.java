package dev.reknit.runtime.state;

import org.jspecify.annotations.Nullable;

/**
 * What the lookup of a key has found in a {@link KeyedTable}: the entry, or the place at which it would be inserted.
 *
 * @param key the stored key object if it is present; otherwise the one that was looked up
 * @param value null in a set, and for an absent key
 * @param hash the hash code of the key; 0 in a sorted collection
 * @param previous the key before this place in a sorted or linked collection, or {@link #NONE}
 * @param next the key after it, or {@link #NONE}
 * @param nextEntry the entry of that key in a linked collection, which may hold one key object twice; otherwise null
 * @hidden Internal; not part of the API.
 */
public record KeyPlace(
        boolean isPresent,
        @Nullable Object key,
        @Nullable Object value,
        int hash,
        @Nullable Object previous,
        @Nullable Object next,
        @Nullable Object nextEntry) {
    /** Stands for a missing neighbour, since null may be a key. */
    public static final Object NONE = new Object();

    /** Compares by identity, and so runs no application code. */
    public boolean isSame(KeyPlace other) {
        return isPresent == other.isPresent
                && key == other.key
                && value == other.value
                && hash == other.hash
                && hasSameNeighbours(other);
    }

    public boolean hasSameNeighbours(KeyPlace other) {
        return previous == other.previous && next == other.next;
    }
}
