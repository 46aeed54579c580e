package dev.reknit.runtime.durable.history;

import dev.reknit.runtime.durable.history.ObjectHistory.Recipe;
import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.journal.records.CommitRecord;
import dev.reknit.runtime.journal.records.JournalRecord;
import dev.reknit.runtime.journal.records.TransactionRecord;
import dev.reknit.runtime.store.StoreException;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Finds the objects that have shared a transaction after a position of the journal.
 *
 * <p>Rolling an object back also undoes the transactions that it has taken part in since. Each other object of those
 * transactions, a <i>partner</i>, is therefore rolled back to just before the first such transaction, which undoes its
 * own later transactions in turn. The result is the latest consistent cut; the technique is known as rollback
 * propagation.
 */
final class PartnerSearch {
    /**
     * A deletion and an offline restore both retire an object's number (its id in the journal); after pruning, they
     * look the same.
     */
    private static final String FORGOTTEN_PARTNER =
            "a partner that has no checkpoint from that time, because it was deleted or replaced by a restore";

    private final JoinedJournal journal;
    private final HistoryIndex index;
    private final BasePacks packs;
    private final long after;

    PartnerSearch(JoinedJournal journal, HistoryIndex index, BasePacks packs, long after) {
        this.journal = journal;
        this.index = index;
        this.packs = packs;
        this.after = after;
    }

    /** Returns whether any other object shares a transaction with an object. */
    boolean anyShares(ObjectHistory object) {
        Set<Long> numbers = object.numbers();
        boolean[] any = {false};
        journal.read(after + 1, record -> {
            TransactionRecord transaction = transaction(record);
            any[0] |= transaction != null
                    && transaction.parts().size() > 1
                    && transaction.parts().stream().anyMatch(each -> numbers.contains(each.object()));
        });
        return any[0];
    }

    /**
     * Returns the state to which an object is rolled back, followed by the states of its partners.
     *
     * @param stateAt returns the state of a partner at a position
     * @throws StoreException if a partner is no longer in this store, or never was
     */
    List<Recipe> rolledBackWith(
            Identity identity, ObjectHistory object, Recipe state, BiFunction<ObjectHistory, Long, Recipe> stateAt) {
        Map<ObjectHistory, Recipe> rolledBack = new LinkedHashMap<>(Map.of(object, state));
        journal.read(after + 1, record -> {
            TransactionRecord transaction = transaction(record);
            if (transaction == null
                    || !transaction.kind().isKept()
                    || transaction.parts().stream()
                            .noneMatch(each -> rolledBack.containsKey(
                                    index.find(each.object()).orElse(null)))) {
                return;
            }
            if (!transaction.stores().isEmpty()) {
                throw refusedForPartner(
                        identity,
                        transaction,
                        String.join(", ", transaction.stores()) + ", which is outside of its store");
            }
            for (TransactionRecord.Part each : transaction.parts()) {
                ObjectHistory partner = index.find(each.object())
                        .or(() -> findPacked(each.object()))
                        .orElseThrow(() -> refusedForPartner(identity, transaction, FORGOTTEN_PARTNER));
                rolledBack.computeIfAbsent(partner, _ -> stateAt.apply(partner, record.position() - 1));
            }
        });
        return List.copyOf(rolledBack.values());
    }

    /** See {@link Timeline#forEachTransaction}. */
    void forEachTransaction(BiConsumer<Long, List<ObjectHistory>> to) {
        journal.read(after + 1, record -> {
            TransactionRecord transaction = transaction(record);
            if (transaction != null
                    && transaction.kind().isKept()
                    && transaction.parts().size() > 1) {
                to.accept(
                        record.position(),
                        transaction.parts().stream()
                                .flatMap(each -> index.find(each.object()).stream())
                                .toList());
            }
        });
    }

    /** Scans the packs for an object whose declaration is pruned. */
    private Optional<ObjectHistory> findPacked(long number) {
        return packs.intact()
                .filter(each -> each.number() == number)
                .findFirst()
                .map(each -> index.register(each.identity(), number));
    }

    /**
     * Returns the transaction of the objects that a record has changed together; null if the record does not bind
     * objects together.
     */
    private static @Nullable TransactionRecord transaction(JournalRecord record) {
        if (!(record instanceof JournalRecord.Commit redo)) {
            return record instanceof JournalRecord.Transaction outcome ? outcome.transaction() : null;
        }
        CommitRecord commit = redo.commit();
        List<TransactionRecord.Part> parts = commit.sections().stream()
                .map(each -> new TransactionRecord.Part(each.object(), record.position()))
                .toList();
        return new TransactionRecord(
                TransactionRecord.Kind.DECIDED, new UUID(0, 0), commit.millis(), commit.method(), List.of(), parts);
    }

    private static StoreException refusedForPartner(Identity identity, TransactionRecord transaction, String other) {
        return Timeline.refused(
                identity,
                transaction.method() + " at " + Instant.ofEpochMilli(transaction.millis())
                        + " would be rolled back here, and not in " + other
                        + ". Choose a later moment, or accept that with: reknit restore --alone");
    }
}
