package dev.reknit.runtime.state.collections;

import org.jspecify.annotations.Nullable;

/**
 * The base class through which a collection reports each <i>splice</i>: the removal and insertion of elements at an
 * index. A {@link SpliceRecorder} collects them, so that a store can save only the changed ranges. Every change is
 * reported after it was made, within a checkpointed call or not, and so is its rollback.
 */
class SpliceSource {
    /** The recorder of the collection's changes; null unless a store has saved the collection. */
    volatile @Nullable SpliceRecorder recorder;

    /** Reports that elements at an index were replaced. */
    final void spliced(int index, int removed, int added) {
        SpliceRecorder to = recorder;
        if (to != null) {
            to.record(index, removed, added);
        }
    }

    /** Reports a change of a linked structure, which knows an index only at its ends. */
    final void splicedAtEnd(boolean atHead, boolean atTail, int removed, int added) {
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

    /** Reports that any element may have changed. */
    final void changedAnywhere() {
        SpliceRecorder to = recorder;
        if (to != null) {
            to.invalidate();
            recorderEnded();
        }
    }

    /** Releases the data that was kept for a recorder. Called when the recorder is replaced or invalidated. */
    void recorderEnded() {}

    /** Returns whether a change may have been made that is not reported yet. */
    boolean isChanging() {
        return false;
    }
}
