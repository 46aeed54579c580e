package dev.reknit.workflow.internal;

import dev.reknit.runtime.atomic.AtomicUnit;
import dev.reknit.runtime.state.InstanceLock;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Holds back the runs that a transaction starts in a folder store until it commits. Until then, it locks only their
 * keys. Shards are locked last and in ascending order, so an open transaction delays no other run, and two transactions
 * cannot deadlock over shards. Thread-safe.
 */
final class StagedStarts {
    private final Map<String, StartSlot> slots = new ConcurrentHashMap<>();
    private final Map<AtomicUnit, List<StartSlot>> byTransaction = new ConcurrentHashMap<>();
    private final Consumer<StartSlot.Start> insert;

    /** Takes the action that inserts a run into its shard. */
    StagedStarts(Consumer<StartSlot.Start> insert) {
        this.insert = insert;
    }

    /**
     * Starts a run unless its key is in use.
     *
     * @param existing looks up the run that has the key
     * @return the run that has the key now
     */
    StoredRun start(String id, int shard, StartSlot.Start start, Supplier<@Nullable StoredRun> existing) {
        StartSlot slot = slots.compute(id, (any, known) -> {
            StartSlot used = known == null ? new StartSlot(shard) : known;
            used.users++;
            return used;
        });
        try {
            return slot.locked(() -> {
                StoredRun found = existing.get();
                if (found != null) {
                    return found;
                }
                slot.set(start);
                staged().add(slot);
                return start.run();
            });
        } finally {
            Engines.afterTransaction(() -> slots.computeIfPresent(id, (any, used) -> --used.users == 0 ? null : used));
        }
    }

    private List<StartSlot> staged() {
        return byTransaction.computeIfAbsent(Objects.requireNonNull(AtomicUnit.current()), transaction -> {
            transaction.defer(() -> insertUpTo(Integer.MAX_VALUE));
            Engines.afterTransaction(() -> byTransaction.remove(transaction));
            return new ArrayList<>();
        });
    }

    /** Returns the start that this thread's transaction has staged for a key; null if there is none. */
    StartSlot.@Nullable Start find(String id) {
        StartSlot slot = slots.get(id);
        return slot != null && InstanceLock.of(slot).isHeldByCurrentThread() ? slot.start() : null;
    }

    /** Inserts this thread's runs of a shard and of all lower ones. A transaction calls it before it locks that shard. */
    void insertUpTo(int shard) {
        AtomicUnit transaction = AtomicUnit.current();
        List<StartSlot> staged = transaction == null ? null : byTransaction.get(transaction);
        if (staged == null) {
            return;
        }
        staged.sort(Comparator.comparingInt(each -> each.shard));
        for (StartSlot each : staged) {
            StartSlot.Start start = each.start();
            if (start != null && each.shard <= shard) {
                insert.accept(start);
                each.set(null);
            }
        }
    }
}
