package dev.reknit.runtime.state.collections;

import dev.reknit.runtime.state.DigestSelection;
import dev.reknit.runtime.state.Undo;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/** The base class for the undo entries of tracked collections. */
abstract class CollectionUndo extends Undo {
    /**
     * Selects the hash that covers these entries. Recovery compares a replayed call with the original by two hashes of
     * its undo entries: one for fields, and one for collections.
     */
    @Override
    protected final boolean isIn(DigestSelection which) {
        return which != DigestSelection.FIELDS;
    }

    /** Returns whether a collection has these very objects, in this order. */
    static boolean holds(Collection<?> collection, Object[] elements) {
        return Arrays.equals(collection.toArray(), elements, (now, before) -> now == before ? 0 : 1);
    }

    @Override
    protected @Nullable Undo repeatsAs() {
        return keyAt() != 0 ? this : null;
    }

    /** Equal keys may be different entries of a tree. The references of its entries begin with the tree and the key. */
    @Override
    @SuppressWarnings("unchecked") // The keys came from this tree.
    protected boolean mergeInto(@Nullable Object[] references, int older, int newer) {
        if (keyAt() != 1 || references[older + 1] == references[newer + 1]) {
            return true;
        }
        Comparator<?> order = references[newer] instanceof SortedMap<?, ?> map
                ? map.comparator()
                : ((SortedSet<?>) Objects.requireNonNull(references[newer])).comparator();
        Comparator<?> known = order != null ? order : Comparator.naturalOrder();
        return ((Comparator<@Nullable Object>) known).compare(references[older + 1], references[newer + 1]) == 0;
    }
}
