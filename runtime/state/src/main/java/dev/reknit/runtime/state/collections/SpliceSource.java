package dev.reknit.runtime.state.collections;

import org.jspecify.annotations.Nullable;

/**
 * The base class through which a collection reports each <i>splice</i>: the removal and insertion of elements at an
 * index. A {@link SpliceRecorder} collects them, so that a store can save only the changed ranges. Every change is
 * reported after it was made, within a checkpointed call or not, and so is its rollback.
 */
class SpliceSource extends WriteTurn {
    /** The recorder of the collection's changes; null unless a store has saved the collection. */
    volatile @Nullable SpliceRecorder recorder;

    /** Reports that elements at an index were replaced. */
    final void reportSplice(int index, int removed, int added) {
        SpliceRecorder to = recorder;
        if (to != null) {
            to.record(index, removed, added);
        }
    }

    /**
     * Reports a change of a linked structure, which knows an index only at its ends. A change in the middle invalidates
     * the recorder.
     */
    final void reportLinkedSplice(boolean atHead, boolean atTail, int removed, int added) {
        SpliceRecorder to = recorder;
        if (to == null) {
            return;
        }
        if (atHead || atTail) {
            to.record(atHead ? 0 : to.size() - removed, removed, added);
        } else {
            to.invalidate();
        }
    }

    /** Invalidates the recorder, so that the store compares the whole collection with its saved contents. */
    final void reportChangeAtUnknownIndex() {
        SpliceRecorder to = recorder;
        if (to != null) {
            to.invalidate();
            releaseRecorderData();
        }
    }

    /** Releases the data that was kept for a recorder. Called when the recorder is replaced or invalidated. */
    void releaseRecorderData() {}

    /** Returns whether a change may have been made that is not reported yet. */
    boolean isChanging() {
        return false;
    }
}
