package dev.reknit.runtime.durable.replica;

import dev.reknit.StateCaptureException;
import dev.reknit.StateRestoreException;
import dev.reknit.runtime.durable.changes.ChangedParts;
import dev.reknit.runtime.durable.changes.WrittenObjects;
import dev.reknit.runtime.durable.format.EncodedRecords;
import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.encoding.compare.EffectFingerprints;
import dev.reknit.runtime.encoding.stored.RecordSink;
import dev.reknit.runtime.encoding.types.StateTypes;
import dev.reknit.runtime.encoding.write.GraphEncoding;
import dev.reknit.runtime.encoding.write.ObjectTable;
import dev.reknit.runtime.journal.commands.OrderedCalls;
import dev.reknit.runtime.state.ChangeTracker;
import dev.reknit.runtime.state.InstanceLock;
import dev.reknit.runtime.state.Marked;
import dev.reknit.runtime.state.Undo;
import dev.reknit.runtime.state.UndoLog;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which objects belong to the state of a replicated object, and rejects writes to them outside of journaled
 * calls. Such a write is detected after it has happened: the writer normally gets an exception, and the instance is
 * <i>spoiled</i> until its store has reloaded it. Guarded by the object's lock, except for {@link #written}.
 */
final class ReplicaParts implements ObjectTable.Listener {
    /** For encodings that run only for their side effect: the table numbers and watches each part that they reach. */
    private static final RecordSink NOWHERE = (type, bytes, length) -> {};

    private final Object self;
    private final Identity identity;
    /**
     * Numbers the objects of the state, the <i>parts</i>. Its change tracker watches them, and reports to {@link
     * #written}.
     */
    private final ObjectTable table = new ObjectTable(this);
    /**
     * Hashes the effects of calls, for comparison among the members. It identifies each part by a <i>label</i>, which
     * is saved with the state.
     */
    private final EffectFingerprints fingerprints;

    /**
     * The objects that journaled calls have changed since the table was updated. New arrays and dates are found through
     * them.
     */
    private ChangedParts changed = ChangedParts.nothing();

    private volatile boolean spoiled;
    private volatile boolean isHalfUndone;

    ReplicaParts(Object self, Identity identity, StateTypes types) {
        this.self = self;
        this.identity = identity;
        this.fingerprints = new EffectFingerprints(self, table);
        table.allow(types);
    }

    ChangeTracker changeTracker() {
        return table.changeTracker();
    }

    EffectFingerprints fingerprints() {
        return fingerprints;
    }

    boolean isSpoiled() {
        return spoiled;
    }

    @Override
    public void rollbackFailed() {
        isHalfUndone = true;
        spoil();
    }

    /** Throws if a call has failed and could not be rolled back, so that its effects never become an outcome. */
    void checkRolledBack() {
        if (isHalfUndone) {
            throw new StateRestoreException(
                    "A failed call on " + identity + " could not be rolled back. Give this member more heap", null);
        }
    }

    /** Notes that a rollback was incomplete. */
    void spoil() {
        spoiled = true;
    }

    /** Encodes the whole state. {@code hash} is the journal's hash of the calls. */
    ReplicaImage save(long hash, StateTypes types) {
        EncodedRecords records = new EncodedRecords();
        GraphEncoding encoding = new GraphEncoding(table, records, /* whole= */ true);
        long root = writeAll(encoding);
        return ReplicaImage.of(hash, root, records, types, fingerprints.saveLabels(encoding));
    }

    /** Starts to watch all objects of the state. */
    void watchAll() {
        long _ = writeAll(new GraphEncoding(table, NOWHERE, /* whole= */ true));
    }

    private long writeAll(GraphEncoding encoding) {
        long root = encoding.root(self);
        encoding.finish();
        table.release(); // Makes the table's references weak.
        changed = ChangedParts.nothing();
        return root;
    }

    /**
     * Starts to watch the arguments, which may become part of the state. Objects that the call creates are watched from
     * the start.
     */
    void watch(@Nullable Object[] arguments) {
        for (Object each : arguments) {
            if (!OrderedCalls.isValue(each)) {
                // One mutable argument suffices to encode the whole array, once.
                long _ = new GraphEncoding(table, NOWHERE).root(arguments);
                table.release(); // Makes the table's references weak.
                return;
            }
        }
    }

    /** Notes the changes of a committed journaled call. */
    void committed(UndoLog log, int from) {
        log.changedSince(from, changed);
    }

    /**
     * Returns whether a method that is not journaled has changed the state, rather than only its arguments or new
     * objects. The caller then rolls the change back, which this method announces to the fingerprints.
     */
    boolean detectChange(UndoLog log, int from) {
        boolean any = WrittenObjects.since(log, from).stream().anyMatch(this::lookUpPart);
        if (any) {
            fingerprints.rolledBack();
        }
        return any;
    }

    /**
     * Returns whether an object is a part. A woven object has a <i>mark</i> that names its change tracker. Any other is
     * known only to the table, which is therefore first updated with the new parts.
     */
    private boolean lookUpPart(Object object) {
        // The undo log passes an Undo in place of an object that it cannot identify, which may be a part.
        if (object == self || object instanceof Undo) {
            return true;
        }
        if (object instanceof Marked marked) {
            return changeTracker().keeps(marked) || table.isKnown(object);
        }
        if (!changed.isEmpty()) {
            UndoLog.apart(this::addNewPartsToTable);
        }
        return table.isKnown(object);
    }

    private void addNewPartsToTable() {
        try {
            if (changed.isKnown()) { // Otherwise any part may have changed.
                changed.writeTo(new GraphEncoding(table, NOWHERE), /* keepsOrder= */ true);
                table.release(); // Makes the table's references weak.
            } else {
                watchAll();
            }
        } catch (StateCaptureException refused) {
            // The next snapshot reports the failure.
        }
        changed = ChangedParts.nothing();
    }

    /**
     * Called on the writing thread, after a part was written outside of this object's scopes. A write by the holder of
     * the object's lock, as when it loads a state, is accepted. Any other write spoils the instance. It also throws,
     * unless the thread is in a scope on another object, or is rolling one back; the reload then discards the write
     * without an exception.
     */
    @Override
    public void written(Object object) {
        Marked marked = (Marked) object;
        // Keep watching the object, so that the next write is detected too.
        boolean _ = changeTracker().keep(marked, changeTracker().number(marked));
        if (InstanceLock.of(self).isHeldByCurrentThread()) {
            return;
        }
        spoiled = true;
        if (UndoLog.isOutside()) {
            throw new IllegalStateException("The state of " + identity
                    + " was changed outside of its @Journaled methods, which cannot be replicated; the"
                    + " change is rolled back. Change it in a @Journaled method, or change a copy");
        }
    }
}
