package dev.reknit.runtime.state.keys;

import org.jspecify.annotations.Nullable;

/**
 * A key object of a {@link KeyedTable} that a call has inserted, removed or given another value. A commit reports it in
 * place of the key, because a lookup cannot tell a removed key from one whose hash code or order has changed since.
 * Keys are compared by identity.
 *
 * @param growth 1 for an insertion, -1 for a removal, and 0 for another value
 * @param rollbacks the table's number of rollbacks at the time of the report
 */
public record ChangedKey(KeyedTable table, @Nullable Object key, int growth, int rollbacks) {
    /** Returns whether this is a removal that no rollback can have undone. */
    public boolean isLastingRemoval() {
        return growth < 0 && rollbacks == table.rollbacks;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ChangedKey that
                && key == that.key
                && growth == that.growth
                && rollbacks == that.rollbacks;
    }

    @Override
    public int hashCode() {
        return System.identityHashCode(key) + growth + 3 * rollbacks;
    }
}
