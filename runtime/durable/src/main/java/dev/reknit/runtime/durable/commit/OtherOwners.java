package dev.reknit.runtime.durable.commit;

import dev.reknit.runtime.atomic.AtomicUnit;
import dev.reknit.runtime.durable.changes.CommitView;
import dev.reknit.runtime.durable.changes.WrittenObjects;
import dev.reknit.runtime.durable.context.ObjectContext;
import dev.reknit.runtime.journal.records.JournaledMethod;
import dev.reknit.runtime.state.InstanceLock;
import dev.reknit.runtime.state.Marked;
import dev.reknit.runtime.state.PartOwners;
import dev.reknit.runtime.state.StateParts;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.store.IoThread;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Saves the changes that a call has made to the {@linkplain dev.reknit.runtime.durable parts} of another durable object
 * without calling that object, for example through a reference from its getter. The call does not hold that owner's
 * lock.
 *
 * <p>{@link #lock} is the entry point for a transaction, and {@link #commitAfter} for a journaled call. Both look up
 * the owners of the written objects in the undo log. What follows depends on whether the owner has replicas or copies
 * in other processes, which may have changed meanwhile:
 *
 * <table class="striped">
 *    <caption>Who saves the change</caption>
 *    <tr><th>the owner</th><th>in a transaction</th><th>in a journaled call</th></tr>
 *    <tr><td>is the only copy, and idle</td><td>it is locked, and takes part</td><td>it commits afterwards</td></tr>
 *    <tr><td>is the only copy, and busy</td><td>it commits afterwards</td><td>it commits afterwards</td></tr>
 *    <tr><td>has other copies</td><td>the transaction is rejected</td><td>it sees a write outside of calls</td></tr>
 * </table>
 *
 * <p>"Afterwards" means after the call has released its locks. In the last row, nothing is done if another call has
 * used the part at the same time, since that call may have made the change.
 *
 * <p>An owner appears in four forms: {@code root} is the application's object, {@code target} the listener of its lock,
 * {@code journal} the writer of its records, and {@code owner} its context.
 */
final class OtherOwners {
    /** The number of times that a commit waits {@linkplain CallJournal#betweenCalls briefly} for a running call. */
    private static final int MAX_WAITS = 100;

    private final UndoLog log;
    private final PossibleOwners possible = new PossibleOwners();

    /** Waits for the records of an owner after it has committed. */
    private final Consumer<ObjectContext> await;

    /** The changed parts that their owners commit after the call. */
    private final Map<CommitTarget, List<Object>> deferred = new LinkedHashMap<>();

    private OtherOwners(UndoLog log, Consumer<ObjectContext> await) {
        this.log = log;
        this.await = await;
    }

    /**
     * Locks the idle owners of the unwoven parts that a transaction has changed, so that they commit with it. Waiting
     * for a busy owner could deadlock, so that owner commits once the transaction has released its locks.
     *
     * @return the parts that are saved apart from the transaction
     * @throws dev.reknit.RefusedCallException if an owner has other copies, which may have changed meanwhile
     */
    static List<Object> lock(AtomicUnit unit, UndoLog log) {
        OtherOwners owners = new OtherOwners(
                log, each -> each.store().storage().awaitDurable(each.log().last()));
        List<Object> savedSeparately = new ArrayList<>();
        for (Object part : WrittenObjects.since(log, 0)) {
            if (part instanceof Marked) { // Its owner was locked before the change.
                continue;
            }
            for (Object root : owners.possible.unlocked(part)) {
                CommitTarget target = savingTarget(root);
                boolean isSavedSeparately = target != null && owners.lockOrLeaveToOwner(unit, root, target, part);
                if (isSavedSeparately) {
                    savedSeparately.add(part);
                }
            }
        }
        return savedSeparately;
    }

    /**
     * Handles one owner of a part that a transaction has changed.
     *
     * @return true if the part is saved apart from the transaction; false if the owner is locked now, or was not found
     *     to contain the part
     * @throws dev.reknit.RefusedCallException if the owner has other copies, and contains the part
     */
    private boolean lockOrLeaveToOwner(AtomicUnit unit, Object root, CommitTarget target, Object part) {
        CallJournal journal = target.calls();
        ObjectContext owner = journal.object();
        if (isOnlyCopy(owner)) {
            // This waits for the store's background threads, but never for a call.
            boolean isBusy = !unit.lockIfIdle(root, /* isBackground= */ IoThread.class::isInstance, owner);
            if (isBusy) {
                defer(target, part);
            }
            return isBusy;
        }
        if (StateParts.isUsedByAnother(part, log)) {
            return true; // The transaction may only have read the part, and could not roll it back.
        }
        if (journal.betweenCalls(() -> journal.forCommit().has(part))) {
            throw TransactionChanges.notLocked(unit, part, owner);
        }
        return false;
    }

    /** Makes other owners commit the parts that a journaled call has changed, once it has released its lock. */
    static void commitAfter(JournaledMethod method, CommitView own, UndoLog log, int from) {
        OtherOwners owners =
                new OtherOwners(log, each -> each.log().awaitCall(each.log().last(), method));
        for (Object part : WrittenObjects.since(log, from)) {
            // The called object also knows the parts that it has given away.
            if (own.table().isKnown(part) && !PartOwners.mayHaveMoved(part)) {
                continue;
            }
            for (Object root : owners.possible.unlocked(part)) {
                CommitTarget target = savingTarget(root);
                if (target != null) {
                    owners.deferOrReport(target, part);
                }
            }
        }
    }

    /** Handles one owner of a part that a journaled call has changed. */
    private void deferOrReport(CommitTarget target, Object part) {
        ObjectContext owner = target.calls().object();
        if (isLeftToOwnCall(owner, part)) {
            return;
        }
        if (isOnlyCopy(owner)) {
            defer(target, part);
        } else if (!(part instanceof Marked) && !StateParts.isUsedByAnother(part, log)) {
            target.calls().forCommit().written(part); // As a write outside of calls.
        }
    }

    /**
     * Returns whether a nested call on the owner has made the change, so that its annotation decides when the change is
     * saved. The sign of such a call is that the owner is not <i>settled</i>: the enclosing call can still roll it
     * back.
     */
    private static boolean isLeftToOwnCall(ObjectContext owner, Object part) {
        if (owner.isSettled()) {
            return false;
        }
        // A getter that returns an unwoven part leaves the same sign, although the enclosing call makes the change.
        boolean mayBeFromGetter = !(part instanceof Marked) // The part is unwoven.
                && isOnlyCopy(owner) // The owner can commit afterwards.
                && owner.hasUncompensatedChanges() // A nested call on it was not journaled.
                && !owner.type().methods().isEmpty(); // It has journaled methods.
        return !mayBeFromGetter;
    }

    /** Returns the commit target of a durable object; null if it has none, or its changes are not saved. */
    private static @Nullable CommitTarget savingTarget(Object root) {
        return InstanceLock.listenerOf(root) instanceof CommitTarget target
                        && target.calls().object().saves()
                ? target
                : null;
    }

    /** Returns whether an object has neither copies in other processes nor replicas. */
    private static boolean isOnlyCopy(ObjectContext owner) {
        return !owner.isMovable() && !owner.hasReplicas();
    }

    // ---- committing after the call

    private void defer(CommitTarget target, Object part) {
        if (deferred.isEmpty()) {
            log.afterwards(() -> deferred.forEach(this::commit));
        }
        deferred.computeIfAbsent(target, _ -> new ArrayList<>()).add(part);
    }

    private void commit(CommitTarget target, List<Object> parts) {
        CallJournal journal = target.calls();
        ObjectContext owner = journal.object();
        boolean wasInterrupted = Thread.interrupted();
        try {
            // A part with a mark is reported through its change tracker. The others have to be reported here.
            parts.stream().filter(each -> !(each instanceof Marked)).forEach(journal.forCommit()::written);
            runWhenIdle(journal, () -> {
                if (owner.saves()) {
                    journal.save();
                    target.changedByTransaction(); // Counts a change that is committed already, also for a journaled
                    // call.
                }
                return true;
            });
            if (owner.saves() && owner.log().last() != 0) {
                await.accept(owner);
            }
        } catch (RuntimeException | VirtualMachineError failure) {
            owner.store().failed(owner, failure);
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /**
     * Runs an action with the owner's lock. Gives up if the call that holds it takes too long, or is itself waiting,
     * possibly for this thread. The owner's next commit then has the change.
     */
    private static void runWhenIdle(CallJournal journal, BooleanSupplier action) {
        InstanceLock lock = journal.object().lock();
        // An earlier wait has failed, and the owner has not been encoded since, which would have cleared the flag.
        if (journal.isStalled && lock.isLocked()) {
            return;
        }
        for (int waits = 1; !journal.betweenCalls(action); waits++) {
            if (waits == MAX_WAITS || lock.isHolderWaiting()) {
                journal.isStalled = true;
                return;
            }
        }
    }
}
