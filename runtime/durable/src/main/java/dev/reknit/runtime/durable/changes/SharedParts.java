package dev.reknit.runtime.durable.changes;

import dev.reknit.runtime.durable.lifecycle.DurableObject;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.state.Keeper;
import dev.reknit.runtime.state.Marked;
import java.util.List;

/** Tells of an object that is a part of two durable objects: each saves it, so it comes back as two. */
public final class SharedParts {
    private SharedParts() {}

    /**
     * Looks at what a checkpoint has found with the marks of other objects. They may have given it away. Finding out takes a walk over their state, so it
     * is done once for each combination of classes, by the thread that writes their checkpoints. For whoever has the lock.
     */
    public static void tell(DurableObject durable) {
        List<Marked> foreign = durable.unsaved().table().takeForeign();
        for (int i = 0; i < foreign.size(); i++) {
            Marked part = foreign.get(i);
            Keeper keeper = Keeper.of(part);
            UnsavedState state = keeper == null ? null : UnsavedState.of(keeper);
            if (state == null || DurableObject.of(part) != null) {
                continue;
            }
            DurableObject other = state.durable();
            if (other.state() == DurableObject.State.READY
                    && durable.store()
                            .isFirst(List.of(durable.type().type(), other.type().type(), part.getClass()))) {
                var unused = other.store().submit(() -> tell(part, durable, other));
            }
        }
    }

    private static void tell(Object part, DurableObject one, DurableObject other) {
        if (has(other, part) && has(one, part)) {
            one.store().report(StoreCode.STATE_SHARED, part.getClass().getTypeName(), one, other);
        }
    }

    /** False if calls leave no time to look. */
    private static boolean has(DurableObject durable, Object part) {
        return durable.betweenCalls(() -> durable.unsaved().has(part));
    }
}
