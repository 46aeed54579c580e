package dev.reknit.runtime.durable.commit;

import dev.reknit.Durability;
import dev.reknit.RefusedCallException;
import dev.reknit.runtime.atomic.AtomicUnit;
import dev.reknit.runtime.atomic.LogParticipant;
import dev.reknit.runtime.atomic.OuterTransaction;
import dev.reknit.runtime.atomic.Participant;
import dev.reknit.runtime.durable.lifecycle.DurableObject;
import dev.reknit.runtime.durable.lifecycle.DurableStore;
import dev.reknit.runtime.journal.CommitRecord;
import dev.reknit.runtime.journal.ObjectLog;
import dev.reknit.runtime.journal.RecordType;
import dev.reknit.runtime.journal.UnitRecord;
import dev.reknit.runtime.journal.UnitRecord.Kind;
import dev.reknit.runtime.lock.Lease;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The part of one store in an atomic unit. As the only participant it writes one redo record. In a two-phase commit it
 * logs the changes, followed by a record that prepares or decides them. For the thread of the unit, which holds the
 * locks of the objects.
 */
final class StoreParticipant implements LogParticipant {
    private final DurableStore store;
    private final List<DurableObject> objects = new ArrayList<>(2);
    private final Commit commit;

    /** What was written of the unit; null for nothing. */
    private @Nullable UnitRecord written;

    /** Where that is. */
    private long position;

    /** Whether the deciding transaction commits its records. */
    private boolean isCarried;

    StoreParticipant(DurableStore store) {
        this.store = store;
        this.commit = new Commit(store);
    }

    /** Adds an object that was changed. */
    void add(DurableObject durable) {
        objects.add(durable);
        commit.add(durable);
    }

    @Override
    public String name() {
        return store.toString();
    }

    /** If a process goes down, the objects that another one takes over from it could not ask those that stay behind. */
    private void checkShared(AtomicUnit unit) {
        if (store.isOfOneObject()) {
            throw new RefusedCallException(unit + " was rolled back: it has changed " + store
                    + ", whose store several processes share, together with other objects. Change it in a separate"
                    + " call, or keep all of them in a store that is not shared");
        }
    }

    @Override
    public void prepare(AtomicUnit unit, Participant decides) {
        if (!(decides instanceof OuterTransaction)) {
            checkShared(unit);
        }
        write(unit, Kind.PREPARED, List.of(decides.name()));
    }

    @Override
    public Store log() {
        return store.store();
    }

    @Override
    public long position() {
        return position;
    }

    @Override
    public void commitsWithDecision() {
        isCarried = true;
    }

    @Override
    public boolean isClosed() {
        return store.isClosed() || store.store().failure() != null;
    }

    @Override
    public void awaitPrepared(AtomicUnit unit) {
        if (isCarried) {
            return;
        }
        try {
            store.store().awaitDurable(position);
        } catch (StoreException unsafe) {
            throw notMade(unit, unsafe);
        }
    }

    @Override
    public void decide(AtomicUnit unit, List<Participant> prepared) {
        if (!prepared.isEmpty()) {
            checkShared(unit);
        }
        List<String> others = new ArrayList<>(prepared.size());
        prepared.forEach(each -> others.add(each.name()));
        write(unit, Kind.DECIDED, others);
        keep();
        objects.forEach(each -> each.willAwait(position));
    }

    private void write(AtomicUnit unit, Kind kind, List<String> stores) {
        commit.encode();
        objects.forEach(each -> checkShared(unit, each));
        try {
            store.store().checkAvailable();
            commit.verify(unit);
            objects.forEach(DurableObject::saveReferred);
            if (stores.isEmpty()) {
                position = commit.append(0, CommitRecord.labelOf(unit.toString()), Commit.NONE);
            } else {
                append(new UnitRecord(
                        kind, unit.id(), System.currentTimeMillis(), unit.toString(), stores, commit.spill()));
            }
        } catch (StoreException unwritten) {
            throw notMade(unit, unwritten);
        }
    }

    /** What the unit has put into two objects. Whether another one has given away what comes into this one is looked at when that is changed. */
    private static void checkShared(AtomicUnit unit, DurableObject durable) {
        durable.unsaved().shared().forEachTaken((part, other) -> {
            if (other.durable().lock().isHeldByCurrentThread() && other.isNew(part)) {
                throw UnitChanges.shared(unit, part, other.durable(), durable);
            }
        });
    }

    private void append(UnitRecord record) {
        position = store.store().append(RecordType.UNIT, record::write, Durability.ASYNC);
        written = record;
        store.index().unit(position, record);
    }

    private static StoreException notMade(AtomicUnit unit, StoreException why) {
        return ObjectLog.withContext(unit + " had no effect, since it cannot be written to the journal: ", why);
    }

    private void keep() {
        commit.keep();
        objects.forEach(DurableObject::changedByUnit);
    }

    @Override
    public void awaitDecision(AtomicUnit unit) {
        try {
            store.store().awaitDurable(position);
        } catch (StoreException unsafe) {
            throw ObjectLog.withContext(unit + " was executed, but it is not known whether it is durable: ", unsafe);
        }
    }

    @Override
    public void finish(AtomicUnit unit) {
        tell(Kind.FINISHED);
        keep();
    }

    @Override
    public boolean isSettled() {
        return written != null
                && written.kind() == Kind.FINISHED
                && position <= store.store().durable();
    }

    /** Without that, the store that decides is asked when this one is opened. The outcome stands, even if a lock was lost since. */
    void tell(Kind kind) {
        if (written != null) {
            UnitRecord outcome = written.as(kind);
            try {
                Lease.without(() -> append(outcome));
            } catch (StoreException ended) {
                // The store has told so itself.
            }
        }
    }

    @Override
    public void takeBack(AtomicUnit unit) {
        commit.abandon();
        if (written != null && written.kind() == Kind.PREPARED) {
            tell(Kind.DROPPED);
        }
    }

    @Override
    public void doubt(AtomicUnit unit) {
        for (DurableObject each : objects) {
            each.doubt("it is not known whether " + unit
                    + " has committed, since the deciding store or database did not answer. Restart the"
                    + " application to resolve it");
        }
    }

    @Override
    public boolean resolveLater(AtomicUnit unit, Participant decides, List<Participant> prepared) {
        return InDoubtUnit.suspend(unit, decides, prepared);
    }

    List<DurableObject> objects() {
        return objects;
    }

    /** Forgets the encoded changes, without recording an outcome. */
    void abandon() {
        commit.abandon();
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
