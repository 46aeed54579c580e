package dev.reknit.runtime.state.collections;

import dev.reknit.runtime.state.CopyRules;
import dev.reknit.runtime.state.Keeper;
import dev.reknit.runtime.state.Marked;
import dev.reknit.runtime.state.UndoLog;
import org.jspecify.annotations.Nullable;

/**
 * Guards the elements that a collection returns, if they cannot log their own changes, as a date cannot. The caller may
 * change such an element. So within a checkpointed call it is copied for a rollback, and outside of calls the
 * {@linkplain Keeper change tracker} of the durable object is notified. A collection that has never held such an
 * element skips this work.
 */
final class Elements extends SpliceSource {
    static final @Nullable Object[] NONE = {};

    private final Marked owner;
    private boolean copied;

    Elements(Marked owner) {
        this.owner = owner;
    }

    /** Creates the instance for a copy of a collection. */
    Elements(Marked owner, Elements from) {
        this.owner = owner;
        this.copied = from.copied;
    }

    /** Notes an element that is about to be added. */
    void given(@Nullable Object element) {
        UndoLog.given(element);
        if (!copied && CopyRules.isCopied(element)) {
            copied = true;
        }
    }

    /** Notes elements that are about to be added. */
    void given(@Nullable Object[] all) {
        for (Object each : all) {
            given(each);
        }
    }

    /** Returns whether the collection has ever held an untracked element. If not, {@link #out} does nothing. */
    boolean anyCopied() {
        return copied;
    }

    /** Copies or reports an element that the collection is about to return, and returns it. */
    <T extends @Nullable Object> T out(T element) {
        if (copied) {
            UndoLog log = UndoLog.current();
            if (log != null) {
                UndoLog.reach(element, log);
                Keeper.reading(owner, element);
            } else {
                Keeper.handingOut(owner, element);
            }
        }
        return element;
    }

    /** Like {@link #out}, for all elements of a new array. */
    @Nullable
    Object[] allOut(@Nullable Object[] all) {
        if (copied) {
            UndoLog log = UndoLog.current();
            if (log != null) {
                for (Object each : all) {
                    UndoLog.reach(each, log);
                }
                Keeper.reading(owner);
            } else {
                Keeper.met(owner);
            }
        }
        return all;
    }
}
