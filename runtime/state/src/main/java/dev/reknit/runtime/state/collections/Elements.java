package dev.reknit.runtime.state.collections;

import dev.reknit.runtime.state.CopyRules;
import dev.reknit.runtime.state.Keeper;
import dev.reknit.runtime.state.Marked;
import dev.reknit.runtime.state.UndoLog;
import org.jspecify.annotations.Nullable;

/**
 * What a collection knows about its elements: whether one of them ever was of a kind that is copied.
 * Only then has anything to be done before elements are handed out: in a scope they are copied, else the
 * collection's keeper is told.
 */
final class Elements extends SpliceSource {
    static final @Nullable Object[] NONE = {};

    private final Marked owner;
    private boolean copied;

    Elements(Marked owner) {
        this.owner = owner;
    }

    /** Of a copy of a collection. */
    Elements(Marked owner, Elements from) {
        this.owner = owner;
        this.copied = from.copied;
    }

    /** Takes note of an element that the collection is about to get. */
    void given(@Nullable Object element) {
        UndoLog.given(element);
        if (!copied && CopyRules.isCopied(element)) {
            copied = true;
        }
    }

    /** Takes note of several. */
    void given(@Nullable Object[] all) {
        for (Object each : all) {
            given(each);
        }
    }

    /** Whether {@link #out} does anything. */
    boolean anyCopied() {
        return copied;
    }

    /** Called with what the collection is about to hand out. */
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

    /** The same for several elements, of which only the array itself is new. */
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
