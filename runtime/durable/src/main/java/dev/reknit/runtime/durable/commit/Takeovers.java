package dev.reknit.runtime.durable.commit;

import dev.reknit.runtime.durable.changes.CommitView;
import dev.reknit.runtime.durable.context.ObjectContext;
import dev.reknit.runtime.encoding.types.FixedObjects;
import dev.reknit.runtime.event.Site;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.journal.JournalOwner;
import dev.reknit.runtime.state.Keeper;
import dev.reknit.runtime.state.Marked;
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
            List<Keeper> sharers = Keeper.sharing(part);
            for (int k = 0; k <= sharers.size(); k++) {
                Keeper each = k < sharers.size() ? sharers.get(k) : Keeper.of(part);
                CommitView other = each == null ? null : CommitView.of(each);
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
     * Reports a part that a transaction has added to one state, if another state still contains it. Never waits for the
     * other object's lock, since that could deadlock; if it is busy, a later commit searches instead.
     *
     * <p>The search takes time proportional to both states, so it is done once for each <i>kind</i> of takeover. A kind
     * is more specific than the classes, so that a harmless move rarely uses up the search for a part that is shared.
     *
     * @param site the method in which the transaction began
     * @param isGiverChanged whether the transaction has changed the other state, as a move within it does
     */
    static void reportNow(Object part, CommitView own, CommitView other, Site site, boolean isGiverChanged) {
        ObjectContext taker = own.object();
        ObjectContext giver = other.object();
        boolean isGiverLocked = giver.lock().isHeldByCurrentThread();
        boolean isGiverSaved = giver.isReady() && !giver.isRemovedInUnit();
        if (JournalOwner.of(part) != null || !isGiverSaved || !giver.lock().tryLock()) {
            return;
        }
        try {
            Kind kind = new Kind(
                    taker.type().type(), giver.type().type(), part.getClass(), site, isGiverLocked, isGiverChanged);
            if (taker.store().isFirst(kind) && searches(other, part) && searches(own, part)) {
                taker.store().report(StoreCode.STATE_SHARED, part.getClass().getTypeName(), taker, giver);
            }
        } finally {
            giver.lock().unlock();
        }
    }

    /** The takeovers for which {@link #reportNow} searches only once. */
    private record Kind(
            Class<?> taker, Class<?> giver, Class<?> part, Site site, boolean isGiverLocked, boolean isGiverChanged) {}

    /** As {@link #saves}, without counting the parts that the search reads as handed out. */
    private static boolean searches(CommitView state, Object part) {
        return state.watchList().suspend(() -> saves(state, part));
    }

    /**
     * Returns whether a state contains a part and is still being saved. A removed or released object may still refer to
     * a part, but does not save it.
     */
    private static boolean saves(CommitView state, Object part) {
        return state.object().isReady() && state.has(part);
    }
}
