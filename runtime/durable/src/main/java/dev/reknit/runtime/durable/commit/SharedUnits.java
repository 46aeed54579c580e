package dev.reknit.runtime.durable.commit;

import dev.reknit.Durability;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.atomic.Decider;
import dev.reknit.runtime.atomic.Deciders;
import dev.reknit.runtime.durable.context.StoreContext;
import dev.reknit.runtime.event.AtomicEvent;
import dev.reknit.runtime.journal.LogIndex;
import dev.reknit.runtime.journal.RecordType;
import dev.reknit.runtime.journal.UnitIndex;
import dev.reknit.runtime.journal.UnitRecord;
import dev.reknit.runtime.journal.UnitRecord.Kind;
import dev.reknit.runtime.metrics.RecoveredMeters;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreException;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Manages the two-phase commits ({@linkplain dev.reknit.runtime.durable units}) that a store shares with other stores
 * or databases. When the store is opened, this class resolves each unit that is <i>in doubt</i>: prepared here, without
 * a recorded outcome. It asks the unit's <i>decider</i>, the store or database whose commit determines the outcome. The
 * store's own decisions stay in the journal for as long as other participants may ask for them. Thread-safe.
 */
public final class SharedUnits {
    private final String name;
    private final Store store;
    private final UnitIndex index;
    private final LogIndex log;

    /** Keeps the meters reachable, because the metrics registry does not. Null if no unit was in doubt. */
    @SuppressWarnings("unused")
    private @Nullable RecoveredMeters meters;

    public SharedUnits(String name, Store store, LogIndex log) {
        this.name = name;
        this.store = store;
        this.log = log;
        this.index = log.units();
    }

    /**
     * Resolves all units that are in doubt, and lets databases forget the outcomes of those that have committed here.
     *
     * @param others opens a store by its name; returns null if it does not exist
     * @throws dev.reknit.runtime.store.StoreException if a decider cannot be asked; the unit stays in doubt
     */
    public void settle(Function<String, @Nullable StoreContext> others) {
        Deciders deciders = Deciders.of(Environment.current());
        if (!index.inDoubt().isEmpty()) {
            settle(others, deciders);
        }
        index.takeFinished().forEach((deciderName, units) -> forget(deciders, deciderName, units));
    }

    /** As {@link #settle(Function)}, without letting the deciders forget any outcome. */
    public void resolve(Function<String, @Nullable StoreContext> others) {
        if (!index.inDoubt().isEmpty()) {
            settle(others, Deciders.of(Environment.current()));
        }
    }

    private static void forget(Deciders deciders, String deciderName, List<UUID> units) {
        try {
            Decider database = deciders.find(deciderName);
            if (database != null) {
                database.forget(units);
            }
        } catch (StoreException notThere) {
            // The decider keeps the outcomes, which does no harm.
        }
    }

    /** Asks the decider of each unit in doubt, and records the outcome durably. */
    private void settle(Function<String, @Nullable StoreContext> others, Deciders deciders) {
        RecoveredMeters counted = new RecoveredMeters(Environment.current().metrics(), name);
        meters = counted;
        for (UnitRecord each : index.inDoubt()) {
            String deciderName = each.stores().get(0); // A prepare record names only its decider.
            Decider database = deciders.find(deciderName);
            boolean isCommitted = database != null
                    ? database.isKept(each.id())
                    : decidingStore(each, others).index().units().isDecided(each.id());
            append(each.as(isCommitted ? Kind.FINISHED : Kind.DROPPED), Durability.SYNC);
            counted.settled(isCommitted);
            Environment.current().publish(new AtomicEvent.Settled(name, each.method(), deciderName, isCommitted));
        }
    }

    /**
     * Returns the store that decides a unit. A missing decision means rollback only in the original deciding store; a
     * newly created store would wrongly imply a rollback.
     */
    private StoreContext decidingStore(UnitRecord unit, Function<String, @Nullable StoreContext> others) {
        String deciderName = unit.stores().get(0);
        boolean isCustom = deciderName.startsWith(Deciders.CUSTOM_PREFIX);
        StoreContext found = isCustom ? null : others.apply(deciderName);
        if (found != null) {
            return found;
        }
        String reason = isCustom
                ? "the " + deciderName + " has decided it, and cannot be asked. Look up the outcome there"
                : deciderName
                        + " has decided it, but no store of that name exists. Configure or bind that store first. If"
                        + " it is lost, or was a custom participant, look up the outcome yourself";
        throw new StoreException(
                "Store " + name + " cannot be opened, because transaction " + unit.id() + " of " + unit.method()
                        + " is in doubt: " + reason + ". Then run reknit in-doubt on this store, with --commit "
                        + unit.id() + " or --rollback " + unit.id() + ".",
                null);
    }

    private void append(UnitRecord record, Durability durability) {
        long position = store.append(RecordType.UNIT, record::write, durability);
        log.unit(position, record);
    }

    /**
     * Appends again the decisions that precede a position and that other participants may still ask for, because the
     * journal is about to be pruned up to that position.
     *
     * @param others finds an open store by its name; returns null if the store is not open
     */
    public void carry(long before, Function<String, @Nullable StoreContext> others) {
        long last = 0;
        for (UnitIndex.Decided each : index.decidedBefore(before)) {
            UnitRecord record = each.record();
            if (record.stores().stream().allMatch(other -> hasDurableOutcome(others.apply(other), record))) {
                index.forget(record.id());
            } else {
                UnitRecord decision = record.withoutParts();
                last = store.append(RecordType.UNIT, decision::write, Durability.ASYNC);
                log.unit(last, decision);
            }
        }
        if (last > 0) {
            store.awaitDurable(last);
        }
    }

    private static boolean hasDurableOutcome(@Nullable StoreContext other, UnitRecord record) {
        return other != null
                && other.index().units().isSettled(record.id(), other.storage().durable());
    }
}
