package dev.reknit.workflow.internal;

import dev.reknit.Atomic;
import dev.reknit.Checkpointed;
import dev.reknit.Ephemeral;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The lock of a run's key or a message's id, together with the run or message that the locking transaction has staged.
 * A rollback empties the slot.
 */
final class StagingSlot {
    final int shard;

    /** The number of calls that hold or await the lock. Guarded by the map of slots. */
    @Ephemeral
    int users;

    private @Nullable Start start;
    private RunShard.@Nullable Letter letter;

    /**
     * A run with its first record.
     *
     * @param replaced the ended run whose key it takes; null if the key is free
     */
    record Start(
            StoredRun run, RunShard.Entry entry, @Nullable StoredRun replaced) {}

    StagingSlot(int shard) {
        this.shard = shard;
    }

    /**
     * Runs work with this slot locked. The lock is held until the surrounding transaction ends or, without a
     * transaction, until the work ends.
     */
    @Atomic
    <T> T locked(Supplier<T> work) {
        return work.get();
    }

    @Nullable
    Start start() {
        return start;
    }

    RunShard.@Nullable Letter letter() {
        return letter;
    }

    @Checkpointed
    void set(@Nullable Start newStart, RunShard.@Nullable Letter newLetter) {
        start = newStart;
        letter = newLetter;
    }
}
