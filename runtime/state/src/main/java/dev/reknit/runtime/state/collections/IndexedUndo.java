package dev.reknit.runtime.state.collections;

/** How a change is taken back whose entry has its index. */
abstract class IndexedUndo extends CollectionUndo {
    @Override
    protected final boolean hasIndex() {
        return true;
    }
}
