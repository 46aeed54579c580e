package dev.reknit.runtime.durable.commit;

import dev.reknit.runtime.atomic.AtomicUnit;
import dev.reknit.runtime.durable.changes.CommitView;
import dev.reknit.runtime.durable.changes.WrittenObjects;
import dev.reknit.runtime.durable.context.ObjectContext;
import dev.reknit.runtime.journal.JournaledMethod;
import dev.reknit.runtime.state.InstanceLock;
import dev.reknit.runtime.state.Keeper;
import dev.reknit.runtime.state.Marked;
import dev.reknit.runtime.state.StateParts;
import dev.reknit.runtime.state.UndoLog;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Commits the changes that a call has made directly to parts of durable objects that it has not locked. */
final class OtherOwners {
    private OtherOwners() {}

    /**
     * Locks the owners of the unwoven parts that an atomic unit has changed, so that they commit with it.
     *
     * @throws dev.reknit.RefusedCallException if an owner has other copies, which may have changed meanwhile
     */
    static void lock(AtomicUnit unit, UndoLog log) {
        for (Object part : WrittenObjects.since(log, 0)) {
            for (Object root : StateParts.unlockedOwners(part)) {
                if (InstanceLock.listenerOf(root) instanceof CommitTarget target
                        && target.calls().object().saves()) {
                    if (isOnlyCopy(target.calls().object())) {
                        unit.lock(root, unit.site());
                    } else if (target.calls()
                            .betweenCalls(() -> target.calls().forCommit().has(part))) {
                        throw UnitChanges.notLocked(unit, part, target.calls().object());
                    }
                }
            }
        }
    }

    /** Has the owners of the parts that a journaled call has changed commit them, once the call has released its lock. */
    static void commitAfter(JournaledMethod method, CommitView own, UndoLog log, int from) {
        Set<CommitTarget> owners = new LinkedHashSet<>();
        for (Object part : WrittenObjects.since(log, from)) {
            for (Object root : own.table().isKnown(part) ? List.of() : ownersOf(part)) {
                // An unsettled object was changed by a call of its own, whose annotation decides when the change is
                // saved.
                if (InstanceLock.listenerOf(root) instanceof CommitTarget target
                        && target.calls().object().saves()
                        && target.calls().object().isSettled()
                        && !target.calls().object().lock().isHeldByCurrentThread()) {
                    if (!(part instanceof Marked)) {
                        target.calls().forCommit().written(part);
                    }
                    if (isOnlyCopy(target.calls().object()) && owners.add(target)) {
                        log.afterwards(() -> commit(target, method));
                    }
                }
            }
        }
    }

    private static List<Object> ownersOf(Object part) {
        Keeper keeper = Keeper.of(part);
        CommitView state = keeper == null ? null : CommitView.of(keeper);
        Object root = state == null ? null : state.object().object();
        return root == null ? StateParts.unlockedOwners(part) : List.of(root);
    }

    private static boolean isOnlyCopy(ObjectContext owner) {
        return !owner.isMovable() && !owner.hasReplicas();
    }

    /** Does not wait for a long call on the owner, which may be waiting for this thread. That call commits the change. */
    private static void commit(CommitTarget target, JournaledMethod method) {
        CallJournal journal = target.calls();
        ObjectContext owner = journal.object();
        try {
            boolean isAppended = journal.betweenCalls(() -> {
                if (owner.saves()) {
                    journal.save();
                    target.changedByUnit();
                }
                return owner.saves();
            });
            if (isAppended) {
                owner.log().awaitCall(owner.log().last(), method);
            }
        } catch (RuntimeException | VirtualMachineError failure) {
            owner.store().failed(owner, failure);
        }
    }
}
