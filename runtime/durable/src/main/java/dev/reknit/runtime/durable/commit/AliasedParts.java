package dev.reknit.runtime.durable.commit;

import dev.reknit.LockTimeoutException;
import dev.reknit.runtime.durable.changes.CommitView;
import dev.reknit.runtime.durable.changes.WrittenObjects;
import dev.reknit.runtime.durable.context.ObjectContext;
import dev.reknit.runtime.encoding.types.FixedObjects;
import dev.reknit.runtime.encoding.write.GraphWalk;
import dev.reknit.runtime.encoding.write.ObjectTable;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.journal.commands.JournalOwner;
import dev.reknit.runtime.state.ChangeTracker;
import dev.reknit.runtime.state.InstanceLock;
import dev.reknit.runtime.state.Marked;
import dev.reknit.runtime.state.StateParts;
import dev.reknit.runtime.state.UndoLog;
import java.util.ArrayList;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;

/**
 * Detects mutable {@linkplain dev.reknit.runtime.durable parts} that two durable objects contain at once, and so save
 * as separate copies. The candidates are the parts that an object has just encoded, and that belonged to another object
 * before. The caller holds the lock of the receiving object.
 */
public final class AliasedParts {
    /** How often a state is searched before its running calls make the commit fail. */
    private static final int MAX_SEARCHES = 10;

    private AliasedParts() {}

    /**
     * Passes to a consumer each part that a state has taken over since the last call, once for every other state that
     * may still contain it. Omits immutable parts, whose copies cannot come to differ.
     */
    private static void forEach(CommitView state, BiConsumer<Object, CommitView> to) {
        assert state.object().isLocked();
        List<Object> taken = state.table().takeForeign();
        for (int i = 0; i < taken.size(); i++) {
            Object part = taken.get(i);
            if (FixedObjects.isFixed(part)) {
                continue;
            }
            for (Object root : part instanceof Marked ? List.of() : StateParts.owners(part)) {
                if (InstanceLock.listenerOf(root) instanceof CommitTarget other
                        && other.calls().forCommit() != state) {
                    to.accept(part, other.calls().forCommit());
                }
            }
            List<ChangeTracker> sharers = ChangeTracker.sharing(part);
            for (int k = 0; k <= sharers.size(); k++) {
                ChangeTracker each = k < sharers.size() ? sharers.get(k) : ChangeTracker.of(part);
                CommitView other = each == null ? null : CommitView.of(each);
                if (other != null && other != state) {
                    other.object().lock().gavePart();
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
            var _ = giver.store().writer().submit(() -> {
                // Hold both locks, since the part may move again between the two searches. The check is skipped if
                // either lock is busy.
                if (own.betweenCalls(() -> other.betweenCalls(() -> saves(other, part) && saves(own, part)))) {
                    taker.store().report(StoreCode.STATE_SHARED, part.getClass().getTypeName(), taker, giver);
                }
            });
        }
    }

    /**
     * Rejects a record that is encoded, but not yet appended, if it adds a part that another object still contains.
     * That applies to all parts if either object is in a shared store: other processes load two copies, whose updates
     * would overwrite each other here. Elsewhere it applies to the parts that one transaction adds to both.
     *
     * @param call names the call in the message
     * @return the parts that have moved, by former owner, for {@link #release}
     */
    static Map<CommitView, List<Object>> refuseShared(Object call, CommitView own) {
        if (!own.table().hasForeign()) { // No part was taken over from another object.
            return Map.of();
        }
        Map<CommitView, List<Object>> partsByOwner = new LinkedHashMap<>();
        forEach(own, (part, other) -> {
            ObjectContext giver = other.object();
            boolean isRefusable = own.object().isMovable() || giver.isMovable()
                    ? JournalOwner.of(part) == null && giver.isReady() && !isRemovedByThisThread(giver)
                    : giver.lock().isHeldByCurrentThread() && other.isNew(part);
            if (isRefusable) {
                partsByOwner.computeIfAbsent(other, _ -> new ArrayList<>()).add(part);
            } else if (own.object().store().isOfOneObject()) {
                reportLater(part, own, other);
            }
        });
        partsByOwner.forEach((other, parts) -> {
            // Both objects encode the new parts of an element that has moved from one to the other.
            List<Object> shared = search(own, search(other, parts));
            if (!shared.isEmpty()) {
                throw TransactionChanges.shared(call, shared.get(0), other.object(), own.object());
            }
        });
        return partsByOwner;
    }

    /** Has the former owners release the parts that a commit has moved. A busy one does that at its next commit. */
    static void release(Map<CommitView, List<Object>> moved) {
        if (moved.isEmpty()) { // Spares each commit an iterator.
            return;
        }
        moved.forEach((former, parts) -> {
            List<Object> marked =
                    parts.stream().filter(Marked.class::isInstance).toList();
            if (!marked.isEmpty()) {
                former.mayHaveLost(marked);
            }
        });
    }

    /**
     * Returns, for each of some changed parts that has had several owners, one that still contains it, apart from the
     * owner in its mark. An owner that a call keeps busy has most likely given the part away, and counts as that.
     *
     * @param whileIdle runs an action with the lock of a state, unless that is busy
     */
    static Map<Object, CommitView> otherHolders(Collection<Object> parts, BiConsumer<CommitView, Runnable> whileIdle) {
        Map<CommitView, List<Object>> byOwner = new LinkedHashMap<>();
        for (Object part : parts) {
            for (ChangeTracker each : ChangeTracker.sharing(part)) {
                if (CommitView.of(each) instanceof CommitView other) {
                    byOwner.computeIfAbsent(other, _ -> new ArrayList<>()).add(part);
                }
            }
        }
        Map<Object, CommitView> holders = new IdentityHashMap<>();
        byOwner.forEach((other, candidates) ->
                whileIdle.accept(other, () -> other.remaining(candidates).forEach(each -> holders.put(each, other))));
        return holders;
    }

    /** Rejects a journaled call that has changed a part which two objects contain, as a transaction is rejected. */
    static void refuseChanged(Object call, UndoLog log, int from) {
        List<Object> moved = WrittenObjects.since(log, from).stream()
                .filter(each -> each instanceof Marked part && ChangeTracker.isShared(part))
                .toList();
        otherHolders(moved, AliasedParts::runBetweenCalls).forEach((part, other) -> {
            for (ChangeTracker each : ChangeTracker.sharersAndOwner(part)) {
                if (CommitView.of(each) instanceof CommitView second
                        && second != other
                        && other.object().isReady()
                        && afterBackgroundWork(second, () -> UndoLog.readPaused(() -> saves(second, part)))) {
                    throw TransactionChanges.shared(call, part, other.object(), second.object());
                }
            }
        });
    }

    private static void runBetweenCalls(CommitView state, Runnable action) {
        boolean _ = afterBackgroundWork(state, () -> {
            action.run();
            return true;
        });
    }

    /** Like {@link CommitView#betweenCalls}, but gives way only to a call. Background work waits for no lock for long. */
    private static boolean afterBackgroundWork(CommitView state, BooleanSupplier action) {
        boolean[] result = {false};
        for (int attempt = 0; attempt < MAX_SEARCHES; attempt++) {
            boolean hasRun = state.betweenCalls(() -> {
                result[0] = action.getAsBoolean();
                return true;
            });
            Thread holder = state.object().lock().owner();
            if (hasRun || (holder != null && !state.parts().isBackground(holder))) {
                break;
            }
        }
        return result[0];
    }

    private static boolean isRemovedByThisThread(ObjectContext object) {
        return object.lock().isHeldByCurrentThread() && object.isRemovedInTransaction();
    }

    /**
     * Returns the parts that a state contains. A busy state is searched without its lock, since waiting could deadlock
     * two opposite moves. Only if its call disturbs that search does this method wait, briefly.
     */
    private static List<Object> search(CommitView state, List<Object> parts) {
        Object root = state.object().object();
        InstanceLock lock = state.object().lock();
        if (root == null || parts.isEmpty()) {
            return List.of();
        }
        for (int attempt = 0; attempt < MAX_SEARCHES; attempt++) {
            List<Object> found = new ArrayList<>();
            boolean waits = attempt > 0 || !lock.isLocked() || lock.isHeldByCurrentThread();
            boolean isSearched = waits
                    && state.betweenCalls(() -> {
                        found.addAll(state.remaining(parts));
                        return true;
                    });
            if (isSearched) {
                return found;
            }
            GraphWalk walk = new GraphWalk(ObjectTable.lookingOn(), root);
            found.addAll(UndoLog.readPaused(() -> walk.find(parts)));
            if (!walk.isIncomplete()) {
                return found;
            }
        }
        throw new LockTimeoutException("The call was rolled back: it has taken a part from " + state.object()
                + ", which other calls keep busy. Retry it, or move the part in an @Atomic method");
    }

    /**
     * Returns whether a state contains a part and is still being saved. A removed or released object may still refer to
     * a part, but does not save it.
     */
    private static boolean saves(CommitView state, Object part) {
        return state.object().isReady() && state.has(part);
    }
}
