package dev.reknit.runtime.state.collections;

import dev.reknit.runtime.state.ChangeTracker;
import dev.reknit.runtime.state.CopyRules;
import dev.reknit.runtime.state.Marked;
import dev.reknit.runtime.state.ScopeSlot;
import dev.reknit.runtime.state.StateReach;
import dev.reknit.runtime.state.UndoLog;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the elements that a collection returns, if they cannot log their own changes, as a date cannot. The caller may
 * change such an element. So within a checkpointed call it is copied for a rollback, and outside of calls the
 * {@linkplain ChangeTracker change tracker} of the durable object is notified. A collection that has never held such an
 * element skips this work.
 *
 * <p>An array list or deque also reports the indexes of its changes through this object; see {@link SpliceSource}.
 */
final class Elements extends SpliceSource {
    static final @Nullable Object[] NONE = {};

    private final Marked collection;
    private boolean mayHoldUntracked;

    Elements(Marked collection) {
        this.collection = collection;
    }

    /** Creates the instance for a copy of a collection. */
    Elements(Marked collection, Elements from) {
        this.collection = collection;
        this.mayHoldUntracked = from.mayHoldUntracked;
    }

    /** The read barrier, for the iterators and views of the collection. */
    void beforeRead() {
        ScopeSlot.beforeRead(collection);
    }

    /** Notes an element that is about to be added. */
    void noteAdded(@Nullable Object element) {
        UndoLog.hashAdded(collection, element); // Recorded if recovery will replay the running call.
        if (!mayHoldUntracked && CopyRules.needsCopy(element)) {
            mayHoldUntracked = true;
        }
    }

    /** Notes elements that are about to be added. */
    void noteAdded(@Nullable Object[] all) {
        for (Object each : all) {
            noteAdded(each);
        }
    }

    /**
     * Returns whether the collection has ever held an untracked element. If not, {@link #trackReturned} copies nothing.
     */
    boolean mayHoldUntracked() {
        return mayHoldUntracked;
    }

    /** Copies or reports an element that the collection is about to return, and returns it. */
    <T extends @Nullable Object> T trackReturned(T element) {
        if (mayHoldUntracked) {
            UndoLog log = UndoLog.current();
            if (log != null) {
                UndoLog.copyRead(collection, element, log); // Copies it for a rollback, if it is untracked.
                ChangeTracker.reading(
                        collection, element); // Notifies the change tracker if no open call is on its durable object.
            } else {
                ChangeTracker.handingOut(collection, element);
            }
        } else {
            StateReach.read(collection, element);
        }
        return element;
    }

    /** Like {@link #trackReturned}, for all elements of a new array. */
    @Nullable
    Object[] trackAllReturned(@Nullable Object[] all) {
        if (mayHoldUntracked) {
            UndoLog log = UndoLog.current();
            if (log != null) {
                for (Object each : all) {
                    UndoLog.copyRead(collection, each, log);
                }
                ChangeTracker.reading(
                        collection); // Notifies the change tracker if no open call is on its durable object.
            } else {
                ChangeTracker.met(
                        collection); // Notifies the change tracker that any untracked object in here may now be
                // changed.
            }
        }
        return all;
    }
}
