package dev.reknit.runtime.durable.checkpoint;

import dev.reknit.runtime.durable.changes.BetweenCalls;
import dev.reknit.runtime.durable.context.ObjectContext;
import dev.reknit.runtime.durable.context.StoreContext;
import dev.reknit.runtime.durable.format.StoredCheckpoint;
import dev.reknit.runtime.durable.pack.CheckpointHeader;
import dev.reknit.runtime.encoding.stored.GraphMerge;
import dev.reknit.runtime.encoding.write.ObjectTable;
import dev.reknit.runtime.store.Snapshot;
import dev.reknit.runtime.store.SnapshotOutput;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Merges an incremental checkpoint and the checkpoints that it builds on into one full checkpoint. It reads only their
 * files, so calls do not wait, however large the object is. The checkpoint writer does this once the increments are so
 * many or so large that they would slow down recovery.
 */
final class CheckpointMerge {
    private static final int MAX_INCREMENTS = 32;

    /** The total size of the increments, relative to the full checkpoint, at which a merge is due. */
    private static final double MAX_SHARE = 0.5;

    /** The wait for a running call while the writer has nothing else to do. After it, the next checkpoint merges. */
    private static final long IDLE_WAIT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final ObjectContext object;
    private final StoreContext store;
    private final ObjectTable table;
    private final List<StoredCheckpoint> chain;
    private final StoredCheckpoint newest;
    private final GraphMerge merge = new GraphMerge();

    /**
     * Creates a merge.
     *
     * @param table has the numbers of the parts in the files
     * @param chain the full checkpoint, then the increments
     */
    CheckpointMerge(ObjectContext object, ObjectTable table, List<StoredCheckpoint> chain) {
        this.table = table;
        this.object = object;
        this.store = object.store();
        this.chain = chain;
        this.newest = chain.getLast();
    }

    static boolean isDue(List<StoredCheckpoint> chain) {
        long fullBytes = chain.get(0).snapshot().bytes();
        long incrementBytes = 0;
        for (StoredCheckpoint each : chain.subList(1, chain.size())) {
            incrementBytes += each.snapshot().bytes();
        }
        return chain.size() > MAX_INCREMENTS || incrementBytes > fullBytes * MAX_SHARE;
    }

    /**
     * Writes and returns a full checkpoint with the state of the newest increment. Returns null if a call holds the
     * object for too long.
     *
     * @throws dev.reknit.FaultToleranceException if a file cannot be read or written; the existing files are intact
     */
    @Nullable
    StoredCheckpoint run() {
        for (StoredCheckpoint each : chain) {
            store.storage().readSnapshot(each.snapshot(), (recordNumber, type, data) -> {
                if (recordNumber > 1) { // The first record is the header.
                    byte[] bytes = new byte[data.remaining()];
                    data.get(bytes);
                    merge.record(type, bytes);
                }
            });
        }
        CheckpointHeader header = newest.header().asFull();
        merge.keep(header.root()); // Keeps all that is reachable from the durable object.
        if (!BetweenCalls.tryLockAhead(object, BetweenCalls.WAIT_NANOS, store.isStopping() ? 0 : IDLE_WAIT_NANOS)) {
            return null;
        }
        forgetUnreachableAndUnlock();
        Snapshot written = store.storage().writeSnapshot(newest.position(), output -> write(header, output));
        return new StoredCheckpoint(written, header);
    }

    /**
     * Marks the unreachable parts as unsaved. Parts that the journal has referred to in the meantime are exempt, and
     * stay in the file.
     */
    private void forgetUnreachableAndUnlock() {
        try {
            table.forEachReferred(number -> {
                if (merge.has(number)) {
                    merge.keep(number);
                }
            });
            merge.forEachLeftOut(table::forget);
        } finally {
            object.lock().unlock();
        }
    }

    private void write(CheckpointHeader header, SnapshotOutput output) {
        output.add(CheckpointHeader.TYPE, header::write);
        merge.write((type, bytes, length) -> {
            output.add(type, to -> to.put(bytes, 0, length));
        });
    }
}
