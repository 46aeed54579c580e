package dev.reknit.runtime.journal;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.reknit.runtime.journal.records.TransactionRecord;
import dev.reknit.runtime.journal.records.TransactionRecord.Kind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Indexes the two-phase commits ({@linkplain dev.reknit.runtime.durable transactions}) in a store's journal. These are
 * the transactions decided in this store, whose outcome other stores may ask for, and the transactions prepared in this
 * store and decided elsewhere. Thread-safe.
 *
 * <p>The deciding store writes one {@code DECIDED} record, and retains the decision until no participant can ask for
 * it. Each other store writes {@code PREPARED}, and later {@code FINISHED} or {@code DROPPED}. Between the two, the
 * transaction is in doubt there.
 *
 * @hidden Internal; not part of the API.
 */
public final class TransactionIndex {
    private final Map<UUID, Decided> decided = new ConcurrentHashMap<>();
    private final Map<UUID, TransactionRecord> prepared = new ConcurrentHashMap<>();

    /**
     * The committed transactions that were decided elsewhere, by the name of the decider. They are taken once, after
     * the journal has been read, so that the deciders can forget them. Null from then on.
     */
    @GuardedBy("this")
    private @Nullable Map<String, List<UUID>> finished = new HashMap<>();

    /** The position of the last record with the outcome of a prepared transaction; 0 if there is none. */
    private volatile long lastOutcomePosition;

    /** A decision and its position. */
    public record Decided(long position, TransactionRecord record) {}

    TransactionIndex() {}

    /**
     * Returns the transactions that another store decided and that were committed here, grouped by the deciding store.
     * Later calls return an empty map.
     */
    public synchronized Map<String, List<UUID>> takeFinished() {
        Map<String, List<UUID>> taken = finished == null ? Map.of() : finished;
        finished = null;
        return taken;
    }

    private synchronized void noteFinished(TransactionRecord record) {
        if (finished != null && record.kind() == Kind.FINISHED) {
            String decider = record.stores().get(0); // The record of a prepared transaction names only its decider.
            finished.computeIfAbsent(decider, _ -> new ArrayList<>()).add(record.id());
        }
    }

    void note(long position, TransactionRecord record) {
        if (record.kind() == Kind.PREPARED) {
            prepared.put(record.id(), record);
        } else if (record.kind() != Kind.DECIDED) { // A prepared transaction has committed or rolled back.
            prepared.remove(record.id());
            lastOutcomePosition = position;
            noteFinished(record);
        } else if (!record.stores().isEmpty()) { // Without other participants, nobody will ask for the decision.
            decided.put(record.id(), new Decided(position, record));
        }
    }

    /** Returns whether this store has decided to commit a transaction. */
    public boolean isDecided(UUID id) {
        return decided.containsKey(id);
    }

    /** Returns the decisions before a position that other participants may still ask for. */
    public List<Decided> decidedBefore(long position) {
        return decided.values().stream()
                .filter(each -> each.position() < position)
                .toList();
    }

    /** Drops a decision that no participant will ask for any more. */
    public void forget(UUID id) {
        decided.remove(id);
    }

    /** Returns the transactions that are prepared here, and whose outcome the journal lacks. */
    public List<TransactionRecord> inDoubt() {
        return List.copyOf(prepared.values());
    }

    /**
     * Returns whether this store will never ask for the outcome of a transaction, because it has recorded that outcome
     * durably. The position of each outcome is not kept, so this requires all recorded outcomes to be durable.
     */
    public boolean isSettled(UUID id, long durablePosition) {
        return !prepared.containsKey(id) && lastOutcomePosition <= durablePosition;
    }
}
