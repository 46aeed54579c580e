package dev.reknit.runtime.durable.commit;

import dev.reknit.Durability;
import dev.reknit.RefusedCallException;
import dev.reknit.runtime.atomic.AtomicUnit;
import dev.reknit.runtime.atomic.Deciders;
import dev.reknit.runtime.atomic.LogParticipant;
import dev.reknit.runtime.atomic.OuterTransaction;
import dev.reknit.runtime.atomic.Participant;
import dev.reknit.runtime.durable.changes.CommitView;
import dev.reknit.runtime.durable.context.ObjectContext;
import dev.reknit.runtime.durable.context.StagedParticipant;
import dev.reknit.runtime.durable.context.StoreContext;
import dev.reknit.runtime.journal.ObjectLog;
import dev.reknit.runtime.journal.records.CommitRecord;
import dev.reknit.runtime.journal.records.RecordType;
import dev.reknit.runtime.journal.records.TransactionRecord;
import dev.reknit.runtime.journal.records.TransactionRecord.Kind;
import dev.reknit.runtime.lock.Lease;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Represents one store in the transaction of an atomic call (a {@linkplain dev.reknit.runtime.durable unit}). If the
 * store is the only participant, it writes one redo record. In a two-phase commit it logs the changes, followed by a
 * record that prepares or decides them. Used only by the transaction's thread, which holds the locks of the objects.
 *
 * <p>The <i>decider</i> is the participant whose commit decides the outcome for all. After {@link #add} for each
 * changed object, the calls depend on the store's role:
 *
 * <ul>
 *   <li>The decider, or the only participant, gets {@link #decide} and {@link #awaitDecision}.
 *   <li>Any other participant gets {@link #prepare} and {@link #awaitPrepared}, and {@link #finish} once the decision
 *       is durable. It skips the wait after {@link #commitsWithDecision}, which means that its journal is in the
 *       deciding database. If the outcome is unknown, {@link #resolveLater} hands over to an
 *       {@link InDoubtTransaction}, or {@link #doubt} closes the objects.
 *   <li>An object of a shared store whose record commits in the deciding database transaction gets {@link #stage} and
 *       {@link #finish}.
 * </ul>
 *
 * <p>In each role, {@link #takeBack} rolls back after a failure before the decision.
 */
final class StoreParticipant implements LogParticipant, StagedParticipant {
    private final StoreContext store;
    private final List<CommitTarget> objects = new ArrayList<>(2);
    /** Encodes and appends the changes of the objects. */
    private final Commit changes;

    /** The last Transaction record of this transaction; null if there is none, as when a redo record has sufficed. */
    private @Nullable TransactionRecord lastRecord;

    /** The position of the last record that was appended, of either kind. */
    private long position;

    /** Whether this store's records are committed as part of the deciding transaction. */
    private boolean isCommittedByDecider;

    /** The parts that the changes have taken from other objects, by former owner. */
    private Map<CommitView, List<Object>> movedParts = Map.of();

    StoreParticipant(StoreContext store) {
        this.store = store;
        this.changes = new Commit(store.storage());
    }

    void add(CommitTarget target) {
        objects.add(target);
        changes.add(target.calls());
    }

    // ---- the steps of each role

    @Override
    public void decide(AtomicUnit unit, List<Participant> prepared) {
        if (!prepared.isEmpty()) {
            checkNotInSharedStore(unit);
        }
        List<String> others = new ArrayList<>(prepared.size());
        prepared.forEach(each -> others.add(each.name()));
        writeChanges(unit, Kind.DECIDED, others);
        notifyCommitted();
        // Until the record is durable, readers of the objects wait for it or are reported.
        objects.forEach(each -> each.calls().earlyReads().willAwait(position));
    }

    @Override
    public void awaitDecision(AtomicUnit unit) {
        try {
            store.storage().awaitDurable(position);
        } catch (StoreException notDurable) {
            throw ObjectLog.withContext(
                    unit + " was executed, but it is not known whether it is durable: ", notDurable);
        }
    }

    @Override
    public void prepare(AtomicUnit unit, Participant decider) {
        if (!(decider instanceof OuterTransaction)) {
            checkNotInSharedStore(unit);
        }
        // The record names the decider, so that it can be asked after a crash. A prefix marks a custom participant.
        boolean isCustom = !(decider instanceof OuterTransaction || decider instanceof LogParticipant);
        writeChanges(unit, Kind.PREPARED, List.of((isCustom ? Deciders.CUSTOM_PREFIX : "") + decider.name()));
    }

    @Override
    public void commitsWithDecision() {
        isCommittedByDecider = true;
    }

    @Override
    public void awaitPrepared(AtomicUnit unit) {
        if (isCommittedByDecider) {
            return;
        }
        try {
            store.storage().awaitDurable(position);
        } catch (StoreException notDurable) {
            throw noEffectFailure(unit, notDurable);
        }
    }

    @Override
    public void stage(AtomicUnit unit) {
        writeChanges(unit, Kind.DECIDED, List.of());
    }

    @Override
    public void finish(AtomicUnit unit) {
        appendOutcome(Kind.FINISHED);
        notifyCommitted();
    }

    @Override
    public void takeBack(AtomicUnit unit) {
        changes.abandon();
        if (lastRecord != null && lastRecord.kind() == Kind.PREPARED) {
            appendOutcome(Kind.DROPPED);
        }
    }

    /**
     * Rejects a two-phase commit for an object of a shared store. If a process fails, the process that takes over its
     * objects could not ask the other participants for the outcome.
     */
    private void checkNotInSharedStore(AtomicUnit unit) {
        if (isInSharedStore()) {
            throw new RefusedCallException(unit + " was rolled back: it has changed " + store
                    + ", which was constructed with new in a shared store, together with other objects. Obtain all of"
                    + " them by Checkpoints.get, or change it in a separate call");
        }
    }

    /** In a shared store, each object has a store context of its own. */
    private boolean isInSharedStore() {
        return store.isOfOneObject();
    }

    /** Notifies the objects that their changes are in the journal and committed. */
    private void notifyCommitted() {
        changes.appended();
        objects.forEach(CommitTarget::changedByTransaction);
        AliasedParts.release(movedParts);
    }

    // ---- records

    /**
     * Encodes and appends the changes. {@code otherParticipants} names the decider in a prepare record, and the
     * prepared participants in a decision. Only a {@link TransactionRecord} can name other participants or removed
     * objects; without either, a redo record suffices.
     */
    private void writeChanges(AtomicUnit unit, Kind kind, List<String> otherParticipants) {
        changes.encode();
        for (int i = 0; i < objects.size(); i++) {
            Map<CommitView, List<Object>> moved =
                    AliasedParts.refuseShared(unit, objects.get(i).calls().forCommit());
            if (!moved.isEmpty()) {
                movedParts = movedParts.isEmpty() ? new LinkedHashMap<>() : movedParts;
                moved.forEach((former, parts) -> movedParts
                        .computeIfAbsent(former, _ -> new ArrayList<>())
                        .addAll(parts));
            }
        }
        try {
            store.storage().checkAvailable();
            changes.verify(unit);
            // First save the never-saved durable objects that the changes refer to.
            objects.forEach(each -> each.calls().referred().save(/* inOrder= */ true));
            if (otherParticipants.isEmpty() && !removesAny()) {
                position = changes.append(/* recordFlags= */ 0, CommitRecord.labelOf(unit.toString()), Commit.NONE);
            } else {
                List<TransactionRecord.Part> parts = changes.spill(); // Appends the changes as separate records.
                append(new TransactionRecord(
                        kind,
                        unit.id(),
                        System.currentTimeMillis(),
                        unit.toString(),
                        otherParticipants,
                        parts,
                        removedObjectIds()));
            }
        } catch (StoreException unwritten) {
            throw noEffectFailure(unit, unwritten);
        }
    }

    /** Returns whether the journal has to record a removal. A shared store deletes the object's rows instead. */
    private boolean removesAny() {
        if (isInSharedStore()) {
            return false;
        }
        for (int i = 0; i < objects.size(); i++) {
            if (objects.get(i).calls().object().isRemovedInTransaction()) {
                return true;
            }
        }
        return false;
    }

    private List<Long> removedObjectIds() {
        return objects.stream()
                .map(each -> each.calls().object())
                .filter(ObjectContext::isRemovedInTransaction)
                .map(each -> each.log().number())
                .toList();
    }

    /**
     * Appends the outcome of the transaction. Without this record, the deciding store is asked when this store is
     * opened. The outcome remains valid even if the lease of a {@code @Locked} method has been lost since.
     */
    void appendOutcome(Kind kind) {
        if (lastRecord != null) {
            TransactionRecord outcome = lastRecord.as(kind);
            try {
                Lease.without(() -> append(outcome));
            } catch (StoreException ended) {
                // The store has reported the failure.
            }
        }
    }

    private void append(TransactionRecord record) {
        position = store.storage().append(RecordType.TRANSACTION, record::write, Durability.ASYNC);
        lastRecord = record;
        store.index().transaction(position, record);
    }

    private static StoreException noEffectFailure(AtomicUnit unit, StoreException why) {
        return ObjectLog.withContext(unit + " had no effect, since it cannot be written to the journal: ", why);
    }

    // ---- an unknown outcome

    /** Closes the objects, because the outcome of the transaction stays unknown until a restart. */
    @Override
    public void doubt(AtomicUnit unit) {
        for (CommitTarget each : objects) {
            each.calls()
                    .object()
                    .fenceAndClose("it is not known whether " + unit
                            + " has committed, since the deciding store or database did not answer. Restart the"
                            + " application to resolve it");
        }
    }

    @Override
    public boolean resolveLater(AtomicUnit unit, Participant decider, List<Participant> prepared) {
        return InDoubtTransaction.suspend(unit, decider, prepared);
    }

    /** Forgets the encoded changes, without recording an outcome. */
    void abandon() {
        changes.abandon();
    }

    // ---- queries

    @Override
    public String name() {
        return store.toString();
    }

    @Override
    public Store log() {
        return store.storage();
    }

    @Override
    public long position() {
        return position;
    }

    @Override
    public boolean isClosed() {
        return store.isClosed() || store.storage().failure() != null;
    }

    @Override
    public boolean isSettled() {
        return lastRecord != null
                && lastRecord.kind() == Kind.FINISHED
                && position <= store.storage().durable();
    }

    List<CommitTarget> objects() {
        return objects;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof StoreParticipant same && same.store == store;
    }

    @Override
    public int hashCode() {
        return store.hashCode();
    }
}
