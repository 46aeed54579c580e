package dev.reknit.runtime.state.collections;

import dev.reknit.runtime.state.Digested;
import dev.reknit.runtime.state.Undo;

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
}
