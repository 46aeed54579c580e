package dev.reknit.runtime.durable.changes;

import dev.reknit.runtime.durable.context.ObjectContext;
import dev.reknit.runtime.state.ChangeTracker;
import dev.reknit.runtime.state.Marked;
import org.jspecify.annotations.Nullable;

/** Tells the parts of a closed object from those that have left it. Thread-safe. */
final class ClosedState {
    /** Whether the object was deleted, so that it has no parts. */
    private volatile boolean isDeleted;

    /** Null until a part is written after the object has closed. */
    private volatile @Nullable ClosedParts parts;

    void deleted() {
        isDeleted = true;
    }

    /** Returns whether a part that a tracker has numbered is no longer in the state of its closed object. */
    boolean lacks(ObjectContext object, ChangeTracker tracker, Object part) {
        Object self = object.reloads() ? null : object.object();
        if (self == null || !(part instanceof Marked marked) || !tracker.keeps(marked)) {
            return false;
        }
        if (isDeleted) {
            return part != self;
        }
        ClosedParts known = parts;
        if (known == null) {
            known = new ClosedParts(self, tracker);
            parts = known;
        }
        return !known.mayHave(marked);
    }
}
