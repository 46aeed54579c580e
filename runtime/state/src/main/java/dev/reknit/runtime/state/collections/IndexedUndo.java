package dev.reknit.runtime.state.collections;

/** The base class for undo entries that contain the index of their change. */
abstract class IndexedUndo extends CollectionUndo {
    /**
     * Returns true: the index is among the entry's numbers. With command logging, recovery runs a call again, and
     * compares a hash of its undo entries with the original's. That hash includes the index, so it detects a change at
     * another position. {@code LoggedEntries} uses this method to find the changes that no hash covers.
     */
    @Override
    protected final boolean hasIndex() {
        return true;
    }
}
