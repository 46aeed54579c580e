package dev.reknit.workflow.internal;

import dev.reknit.Atomic;
import dev.reknit.Checkpointed;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The lock of one run's key, and the run that the lock's transaction has started under it. A rollback empties it. */
final class StartSlot {
    final int shard;

    /** The number of calls that hold or await the lock. Guarded by the map of slots. */
    transient int users;

    private @Nullable Start start;

    /** A run with its first record. */
    record Start(StoredRun run, RunShard.Entry entry) {}

    StartSlot(int shard) {
        this.shard = shard;
    }

    /** Locks it until the surrounding transaction ends, or else for the work. */
    @Atomic
    StoredRun locked(Supplier<StoredRun> work) {
        return work.get();
    }

    @Nullable
    Start start() {
        return start;
    }

    @Checkpointed
    void set(@Nullable Start value) {
        start = value;
    }
}
