package dev.reknit.runtime.state.keys;

import org.jspecify.annotations.Nullable;

/** A tracked map or set whose keys are tracked objects that may change. Its methods log nothing. */
public abstract class KeyedTable {
    /** Whether a key or value has been inserted that a call must copy. */
    public boolean holdsUntracked;

    /** Creates the instance for a collection that has had no keys so far. */
    protected KeyedTable() {}

    /** Returns the map or set. */
    public abstract Object collection();

    /** Looks a key up, and changes nothing. Returns null if no {@link KeyPlace} can describe its place. */
    public abstract @Nullable KeyPlace locate(@Nullable Object key);

    /** Returns a key to an earlier place. Returns false, and changes nothing, if that place cannot be found. */
    public abstract boolean restore(KeyPlace place);

    /** Returns null if the key is rejected, or cannot be hashed or compared in its current state. */
    public final @Nullable KeyPlace tryLocate(@Nullable Object key) {
        try {
            return locate(key);
        } catch (RuntimeException rejected) {
            return null;
        }
    }

    /** Returns the number of keys. */
    public abstract int size();

    /** Returns whether the place of a key is given by its neighbours, and not by its hash code. */
    public boolean isSorted() {
        return false;
    }
}
