package dev.reknit.runtime.durable.commit;

import dev.reknit.runtime.durable.changes.CommitView;
import dev.reknit.runtime.durable.context.ObjectContext;
import dev.reknit.runtime.encoding.types.FixedObjects;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.journal.JournalOwner;
import dev.reknit.runtime.state.Keeper;
import dev.reknit.runtime.state.Marked;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * Detects mutable {@linkplain dev.reknit.runtime.durable parts} that two durable objects contain at once, and so save
 * as separate copies. The candidates are the parts that an object has just encoded, and that belonged to another object
 * before. The caller holds the lock of the receiving object.
 */
public final class Takeovers {
    private Takeovers() {}

    /**
     * Passes to a consumer each part that a state has taken over since the last call, once for every other state that
     * may still contain it. Omits immutable parts, whose copies cannot come to differ.
     */
    static void forEach(CommitView state, BiConsumer<Object, CommitView> to) {
        assert state.object().isLocked();
        List<Marked> taken = state.table().takeForeign();
        for (int i = 0; i < taken.size(); i++) {
            Marked part = taken.get(i);
            if (FixedObjects.isFixed(part)) {
                continue;
            }
            List<Keeper> keepers = new ArrayList<>(Keeper.sharing(part));
            Keeper owner = Keeper.of(part);
            if (owner != null) {
                keepers.add(owner);
            }
            for (Keeper each : keepers) {
                CommitView other = CommitView.of(each);
                if (other != null && other != state) {
                    to.accept(part, other);
                }
            }
        }
    }

    /**
     * Reports the parts that both states still contain. This requires a search of both states, so it is done once for
     * each combination of classes, by the thread that writes the other object's checkpoints.
     */
    public static void reportShared(CommitView state) {
        if (state.table().hasForeign()) {
            forEach(state, (part, other) -> reportLater(part, state, other));
        }
    }

    private static void reportLater(Object part, CommitView own, CommitView other) {
        ObjectContext taker = own.object();
        ObjectContext giver = other.object();
        if (JournalOwner.of(part) == null // The part is not a durable object itself.
                && giver.isReady()
                && taker.store()
                        .isFirst(List.of(taker.type().type(), giver.type().type(), part.getClass()))) {
            var unused = giver.store().writer().submit(() -> {
                // Hold both locks, since the part may move again between the two searches. The check is skipped if
                // either lock is busy.
                if (own.betweenCalls(() -> other.betweenCalls(() -> saves(other, part) && saves(own, part)))) {
                    taker.store().report(StoreCode.STATE_SHARED, part.getClass().getTypeName(), taker, giver);
                }
            });
        }
    }

    /**
     * Returns whether a state contains a part and is still being saved. A removed or released object may still refer to
     * a part, but does not save it.
     */
    private static boolean saves(CommitView state, Object part) {
        return state.object().isReady() && state.has(part);
    }
}
