package dev.reknit.runtime.durable.checkpoint;

import dev.reknit.runtime.durable.CheckpointHeader;
import dev.reknit.runtime.durable.format.StoredCheckpoint;
import dev.reknit.runtime.durable.lifecycle.DurableObject;
import dev.reknit.runtime.durable.lifecycle.DurableStore;
import dev.reknit.runtime.encoding.GraphMerge;
import dev.reknit.runtime.encoding.ObjectTable;
import dev.reknit.runtime.store.Snapshot;
import dev.reknit.runtime.store.SnapshotOutput;
import java.util.List;

/**
 * Makes one full checkpoint of an increment and all that it builds on, from the files: calls on the object do not have to wait, however
 * large it is. Done by the thread that writes checkpoints, when the increments have become so many or so large that recovery, which
 * reads them all, would suffer.
 */
final class CheckpointMerge {
    private static final int MOST_INCREMENTS = 32;

    /** Of the size of the full checkpoint, so much may the increments on it have together. */
    private static final double MOST_SHARE = 0.5;

    private final DurableObject durable;
    private final DurableStore store;
    private final ObjectTable table;
    private final List<StoredCheckpoint> chain;
    private final StoredCheckpoint newest;
    private final GraphMerge merge = new GraphMerge();

    /**
     * Creates a merge.
     *
     * @param table has the numbers of the objects in them
     * @param chain the full checkpoint, then the increments
     */
    CheckpointMerge(DurableObject durable, ObjectTable table, List<StoredCheckpoint> chain) {
        this.table = table;
        this.durable = durable;
        this.store = durable.store();
        this.chain = chain;
        this.newest = chain.get(chain.size() - 1);
    }

    /** Whether it is worth while. */
    static boolean isDue(List<StoredCheckpoint> chain) {
        long full = chain.get(0).snapshot().bytes();
        long above = 0;
        for (StoredCheckpoint each : chain.subList(1, chain.size())) {
            above += each.snapshot().bytes();
        }
        return chain.size() > MOST_INCREMENTS || above > full * MOST_SHARE;
    }

    /**
     * Writes it.
     *
     * @return what says the same as the newest of the chain, and builds on nothing
     * @throws dev.reknit.FaultToleranceException if it cannot be read or written; what there is, is as it was
     */
    StoredCheckpoint run() {
        for (StoredCheckpoint each : chain) {
            store.store().readSnapshot(each.snapshot(), (number, type, data) -> {
                if (number > 1) {
                    byte[] bytes = new byte[data.remaining()];
                    data.get(bytes);
                    merge.record(type, bytes);
                }
            });
        }
        CheckpointHeader header = newest.header().asFull();
        merge.keep(header.root());
        forgetOthers();
        Snapshot written = store.store().writeSnapshot(newest.position(), output -> write(header, output));
        return new StoredCheckpoint(written, header);
    }

    /** What is left out counts as saved no more; but what the log refers to by now is kept. */
    private void forgetOthers() {

        durable.lock().lock();
        try {
            table.forEachReferred(number -> {
                if (merge.has(number)) {
                    merge.keep(number);
                }
            });
            merge.forEachLeftOut(table::forget);
        } finally {
            durable.lock().unlock();
        }
    }

    private void write(CheckpointHeader header, SnapshotOutput output) {
        long unused = output.add(CheckpointHeader.TYPE, header::write);
        merge.write((type, bytes, length) -> {
            long alsoUnused = output.add(type, to -> to.put(bytes, 0, length));
        });
    }
}
