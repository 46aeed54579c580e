package dev.reknit.runtime.state.collections;

import dev.reknit.runtime.state.Digested;
import dev.reknit.runtime.state.Undo;

/** The base class for the undo entries of tracked collections. */
abstract class CollectionUndo extends Undo {
    @Override
    protected final boolean isIn(Digested which) {
        return which != Digested.FIELDS;
    }
}
