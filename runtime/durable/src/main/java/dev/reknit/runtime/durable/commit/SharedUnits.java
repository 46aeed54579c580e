package dev.reknit.runtime.durable.commit;

import dev.reknit.Durability;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.atomic.Decider;
import dev.reknit.runtime.atomic.Deciders;
import dev.reknit.runtime.durable.lifecycle.DurableStore;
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
 * The atomic units of a store that others take part in. When the store is opened, it asks those who decide what became of the units that it has only prepared.
 * Its own decisions stay in the log for as long as others may ask. Safe for use by several threads.
 */
public final class SharedUnits {
    private final String name;
    private final Store store;
    private final UnitIndex index;
    private final LogIndex log;

    /** Held, since the registry does not; null if nothing was in doubt. */
    @SuppressWarnings("unused")
    private @Nullable RecoveredMeters meters;

    public SharedUnits(String name, Store store, LogIndex log) {
        this.name = name;
        this.store = store;
        this.log = log;
        this.index = log.units();
    }

    /**
     * Ends all doubts.
     *
     * @param others opens a store by its name
     * @throws dev.reknit.runtime.store.StoreException if one that has to be asked cannot be opened
     */
    public void settle(Function<String, DurableStore> others) {
        Deciders deciders = Deciders.of(Environment.current());
        if (!index.inDoubt().isEmpty()) {
            settle(others, deciders);
        }
        index.takeFinished().forEach((decides, units) -> forget(deciders, decides, units));
    }

    private static void forget(Deciders deciders, String decides, List<UUID> units) {
        try {
            Decider outside = deciders.find(decides);
            if (outside != null) {
                outside.forget(units);
            }
        } catch (StoreException notThere) {
            // What it keeps of them does no harm.
        }
    }

    private void settle(Function<String, DurableStore> others, Deciders deciders) {
        RecoveredMeters counted = new RecoveredMeters(Environment.current().metrics(), name);
        meters = counted;
        for (UnitRecord each : index.inDoubt()) {
            String decides = each.stores().get(0);
            Decider outside = deciders.find(decides);
            boolean isKept = outside != null
                    ? outside.isKept(each.id())
                    : others.apply(decides).index().units().isDecided(each.id());
            append(each.as(isKept ? Kind.FINISHED : Kind.DROPPED), Durability.SYNC);
            counted.settled(isKept);
            Environment.current().publish(new AtomicEvent.Settled(name, each.method(), decides, isKept));
        }
    }

    private void append(UnitRecord record, Durability durability) {
        long position = store.append(RecordType.UNIT, record::write, durability);
        log.unit(position, record);
    }

    /**
     * Writes the decisions again that others may ask for, and stand before a position where the log is about to be cut off.
     *
     * @param others finds an open store by its name; null if it is not open
     */
    public void carry(long before, Function<String, @Nullable DurableStore> others) {
        long last = 0;
        for (UnitIndex.Decided each : index.decidedBefore(before)) {
            UnitRecord record = each.record();
            if (record.stores().stream().allMatch(other -> knows(others.apply(other), record))) {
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

    private static boolean knows(@Nullable DurableStore other, UnitRecord record) {
        return other != null
                && other.index().units().isSettled(record.id(), other.store().durable());
    }
}
