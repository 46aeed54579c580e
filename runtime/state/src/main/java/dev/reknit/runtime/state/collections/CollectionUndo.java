package dev.reknit.runtime.state.collections;

import dev.reknit.runtime.state.Digested;
import dev.reknit.runtime.state.Undo;
import java.util.Arrays;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/** The base class for the undo entries of tracked collections. */
abstract class CollectionUndo extends Undo {
    /**
     * Selects the hash that covers these entries. Recovery compares a replayed call with the original by two hashes of
     * its undo entries: one for fields, and one for collections.
     */
    @Override
    protected final boolean isIn(Digested which) {
        return which != Digested.FIELDS;
    }

    /** Returns whether a collection has these very objects, in this order. */
    static boolean holds(Collection<?> collection, Object[] elements) {
        return Arrays.equals(collection.toArray(), elements, (now, before) -> now == before ? 0 : 1);
    }

    @Override
    protected @Nullable Undo repeatsAs() {
        return keyAt() != 0 ? this : null;
    }
}
