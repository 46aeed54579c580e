package dev.reknit.workflow.internal;

import dev.reknit.runtime.atomic.AtomicUnit;
import dev.reknit.runtime.state.InstanceLock;
import dev.reknit.workflow.internal.store.CallingThread;
import dev.reknit.workflow.internal.store.RunStore;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Buffers the new runs and messages of a transaction in a folder store until the transaction commits. Until then, the
 * transaction locks only their keys and ids. Shards are locked last and in ascending order, so an open transaction
 * delays no other run, and two transactions cannot deadlock over shards. Thread-safe.
 *
 * <ol>
 *   <li>{@link #start} or {@link #send} locks the {@link StagingSlot} of the key or id, checks for a duplicate, and
 *       fills the slot. Locking is an atomic call, so a caller without a transaction gets one that commits at once.
 *   <li>{@link #insertUpTo} moves the contents into the shards, just before the commit at the latest. It empties each
 *       slot, so nothing is inserted twice. A rollback empties the slot too.
 *   <li>The end of the transaction unlocks the slot. Another transaction that has waited for the same key or id then
 *       finds the committed run or message in the shard.
 * </ol>
 */
final class Staging {
    private final Map<String, StagingSlot> slots = new ConcurrentHashMap<>();
    private final Map<AtomicUnit, List<StagingSlot>> byTransaction = new ConcurrentHashMap<>();
    private final Consumer<StagingSlot.Start> insertRun;
    private final Consumer<RunShard.Letter> insertLetter;
    private final RunStore.Outages outages;

    /** Takes the actions that insert a run and a message into their shard. */
    Staging(Consumer<StagingSlot.Start> insertRun, Consumer<RunShard.Letter> insertLetter, RunStore.Outages outages) {
        this.outages = outages;
        this.insertRun = insertRun;
        this.insertLetter = insertLetter;
    }

    /**
     * Starts a run unless its key is in use.
     *
     * @param existing looks up the run that has the key
     * @return the run that has the key now
     */
    StoredRun start(String id, int shard, StagingSlot.Start start, Supplier<@Nullable StoredRun> existing) {
        return inSlot(id, shard, slot -> {
            StoredRun found = existing.get();
            if (found != null && !found.equals(start.replaced())) {
                return found;
            }
            slot.set(start, null);
            staged().add(slot);
            return start.run();
        });
    }

    /** Sends a message, and returns false instead if its id is in use. */
    boolean send(int shard, RunShard.Letter letter, BooleanSupplier exists) {
        return inSlot(letter.id().toString(), shard, slot -> {
            if (slot.letter() != null || exists.getAsBoolean()) {
                return false;
            }
            slot.set(null, letter);
            staged().add(slot);
            return true;
        });
    }

    /** Runs work under the lock of a key or id. The slot is dropped once no transaction holds or awaits it. */
    private <T> T inSlot(String id, int shard, Function<StagingSlot, T> work) {
        StagingSlot slot = slots.compute(id, (_, known) -> {
            StagingSlot used = known == null ? new StagingSlot(shard) : known;
            used.users++;
            return used;
        });
        try {
            return slot.locked(() -> work.apply(slot));
        } catch (RuntimeException failure) {
            throw outages.note(failure);
        } finally {
            CallingThread.afterTransaction(
                    () -> slots.computeIfPresent(id, (_, used) -> --used.users == 0 ? null : used));
        }
    }

    /** Returns the slots that this thread's transaction has filled. The first call schedules their insertion. */
    private List<StagingSlot> staged() {
        return byTransaction.computeIfAbsent(Objects.requireNonNull(AtomicUnit.current()), transaction -> {
            transaction.defer(() -> insertUpTo(Integer.MAX_VALUE));
            CallingThread.afterTransaction(() -> byTransaction.remove(transaction));
            return new ArrayList<>();
        });
    }

    /** Returns the start that this thread's transaction has staged for a key; null if there is none. */
    StagingSlot.@Nullable Start find(String id) {
        StagingSlot slot = slots.get(id);
        return slot != null && InstanceLock.of(slot).isHeldByCurrentThread() ? slot.start() : null;
    }

    /** Returns whether this thread's transaction replaces the run of a key, and so deletes its messages. */
    boolean replaces(String id) {
        StagingSlot.Start start = find(id);
        return start != null && start.replaced() != null;
    }

    /**
     * Inserts this thread's runs and messages of the given shard and of all lower shards. A transaction calls this
     * method before it locks the given shard.
     */
    void insertUpTo(int shard) {
        AtomicUnit transaction = AtomicUnit.current();
        List<StagingSlot> staged = transaction == null ? null : byTransaction.get(transaction);
        if (staged == null) {
            return;
        }
        staged.sort(Comparator.comparingInt(each -> each.shard));
        for (StagingSlot each : staged) {
            StagingSlot.Start start = each.start();
            RunShard.Letter letter = each.letter();
            if (start != null && each.shard <= shard) {
                insertRun.accept(start);
                each.set(null, null);
            } else if (letter != null && each.shard <= shard) {
                insertLetter.accept(letter);
                each.set(null, null);
            }
        }
    }
}
