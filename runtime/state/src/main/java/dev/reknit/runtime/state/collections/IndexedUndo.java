package dev.reknit.runtime.state.collections;

/** The base class for undo entries that contain the index of their change. */
abstract class IndexedUndo extends CollectionUndo {
    /** Returns true, so that the check of a replayed call can rely on the entry's hash to cover the position. */
    @Override
    protected final boolean hasIndex() {
        return true;
    }
}
