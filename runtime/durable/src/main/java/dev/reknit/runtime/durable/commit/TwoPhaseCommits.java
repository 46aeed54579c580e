package dev.reknit.runtime.durable.commit;

import dev.reknit.Durability;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.atomic.Decider;
import dev.reknit.runtime.atomic.Deciders;
import dev.reknit.runtime.durable.context.StoreContext;
import dev.reknit.runtime.event.AtomicEvent;
import dev.reknit.runtime.journal.LogIndex;
import dev.reknit.runtime.journal.TransactionIndex;
import dev.reknit.runtime.journal.records.RecordType;
import dev.reknit.runtime.journal.records.TransactionRecord;
import dev.reknit.runtime.journal.records.TransactionRecord.Kind;
import dev.reknit.runtime.metrics.RecoveredMeters;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreException;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Manages the two-phase commits ({@linkplain dev.reknit.runtime.durable transactions}) in which a store takes part
 * together with other stores or databases. They have nothing to do with shared stores. When the store is opened, this class
 * resolves each transaction that is <i>in doubt</i>: prepared here, without a recorded outcome. It asks the
 * transaction's
 * <i>decider</i>, the store or database whose commit determines the outcome. The store's own decisions stay in the
 * journal for as long as other participants may ask for them. Thread-safe.
 */
public final class TwoPhaseCommits {
    private final String name;
    private final Store store;
    private final TransactionIndex transactionIndex;
    private final LogIndex logIndex;

    /** Keeps the meters reachable, because the metrics registry does not. Null if no transaction was in doubt. */
    @SuppressWarnings("unused")
    private @Nullable RecoveredMeters meters;

    public TwoPhaseCommits(String name, Store store, LogIndex logIndex) {
        this.name = name;
        this.store = store;
        this.logIndex = logIndex;
        this.transactionIndex = logIndex.transactions();
    }

    /**
     * Resolves all transactions that are in doubt, and lets databases forget the outcomes of those that have committed
     * here.
     *
     * @param otherStores opens a store by its name; returns null if it does not exist
     * @throws dev.reknit.runtime.store.StoreException if a decider cannot be asked; the transaction stays in doubt
     */
    public void resolveAndForget(Function<String, @Nullable StoreContext> otherStores) {
        Deciders deciders = Deciders.of(Environment.current());
        if (!transactionIndex.inDoubt().isEmpty()) {
            settle(otherStores, deciders);
        }
        transactionIndex
                .takeFinished()
                .forEach((deciderName, transactions) -> letDeciderForget(deciders, deciderName, transactions));
    }

    /** As {@link #resolveAndForget}, without letting the deciders forget any outcome. */
    public void resolve(Function<String, @Nullable StoreContext> otherStores) {
        if (!transactionIndex.inDoubt().isEmpty()) {
            settle(otherStores, Deciders.of(Environment.current()));
        }
    }

    private static void letDeciderForget(Deciders deciders, String deciderName, List<UUID> transactions) {
        try {
            Decider database = deciders.findOwn(deciderName);
            if (database != null) {
                database.forget(transactions);
            }
        } catch (StoreException notThere) {
            // The decider keeps the outcomes, which does no harm.
        }
    }

    /** Asks the decider of each transaction in doubt, and records the outcome durably. */
    private void settle(Function<String, @Nullable StoreContext> otherStores, Deciders deciders) {
        RecoveredMeters newMeters = new RecoveredMeters(Environment.current().metrics(), name);
        meters = newMeters;
        for (TransactionRecord each : transactionIndex.inDoubt()) {
            String deciderName = each.stores().get(0); // A prepare record names only its decider.
            Decider database = deciders.find(deciderName);
            boolean isCommitted = database != null
                    ? database.isCommitted(each.id()) // Whether the database has committed it.
                    : decidingStore(each, otherStores).index().transactions().isDecided(each.id());
            append(each.as(isCommitted ? Kind.FINISHED : Kind.DROPPED), Durability.SYNC);
            newMeters.settled(isCommitted);
            Environment.current().publish(new AtomicEvent.Settled(name, each.method(), deciderName, isCommitted));
        }
    }

    /**
     * Returns the store that decides a transaction. A missing decision means rollback only in the original deciding
     * store; a newly created store would wrongly imply a rollback.
     */
    private StoreContext decidingStore(
            TransactionRecord transaction, Function<String, @Nullable StoreContext> otherStores) {
        String deciderName = transaction.stores().get(0);
        boolean isCustom = deciderName.startsWith(Deciders.CUSTOM_PREFIX);
        StoreContext found = isCustom ? null : otherStores.apply(deciderName);
        if (found != null) {
            return found;
        }
        String reason = isCustom
                ? "the " + deciderName + " has decided it, and cannot be asked. Look up the outcome there"
                : deciderName
                        + " has decided it, but no store of that name exists. Configure or bind that store first. If"
                        + " it is lost, or was a custom participant, look up the outcome yourself";
        throw new StoreException(
                "Store " + name + " cannot be opened, because transaction " + transaction.id() + " of "
                        + transaction.method()
                        + " is in doubt: " + reason + ". Then run reknit in-doubt on this store, with --commit "
                        + transaction.id() + " or --rollback " + transaction.id() + ".",
                null);
    }

    private void append(TransactionRecord record, Durability durability) {
        long position = store.append(RecordType.TRANSACTION, record::write, durability);
        logIndex.transaction(position, record);
    }

    /**
     * Appends again the decisions that precede a position and that other participants may still ask for, because the
     * journal is about to be pruned up to that position.
     *
     * @param otherStores finds an open store by its name; returns null if the store is not open
     */
    public void carry(long before, Function<String, @Nullable StoreContext> otherStores) {
        long last = 0;
        for (TransactionIndex.Decided each : transactionIndex.decidedBefore(before)) {
            TransactionRecord record = each.record();
            if (record.stores().stream().allMatch(other -> hasDurableOutcome(otherStores.apply(other), record))) {
                transactionIndex.forget(record.id());
            } else {
                TransactionRecord decision = record.withoutParts();
                last = store.append(RecordType.TRANSACTION, decision::write, Durability.ASYNC);
                logIndex.transaction(last, decision);
            }
        }
        if (last > 0) {
            store.awaitDurable(last);
        }
    }

    private static boolean hasDurableOutcome(@Nullable StoreContext other, TransactionRecord record) {
        return other != null
                && other.index()
                        .transactions()
                        .isSettled(record.id(), other.storage().durable());
    }
}
