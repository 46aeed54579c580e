package dev.reknit.runtime.state.collections;

/** The base class for undo entries that contain the index of their change. */
abstract class IndexedUndo extends CollectionUndo {
    @Override
    protected final boolean hasIndex() {
        return true;
    }
}
