package dev.reknit.runtime.durable.checkpoint;

import dev.reknit.runtime.durable.context.ObjectContext;
import dev.reknit.runtime.durable.context.StoreContext;
import dev.reknit.runtime.durable.context.StoreExtension;
import dev.reknit.runtime.durable.format.StoredCheckpoint;
import org.jspecify.annotations.Nullable;

/**
 * Maintains the entries for one object's checkpoint files in the store's index and directory, and prunes the files.
 * Used by the checkpoint writer.
 */
final class CheckpointFiles {
    private final ObjectContext object;
    private final Runnable pruneJournal;

    /** The object's oldest checkpoint file at the time when the journal was last pruned for this object. */
    private @Nullable StoredCheckpoint oldestAtLastPrune;

    CheckpointFiles(ObjectContext object, Runnable pruneJournal) {
        this.object = object;
        this.pruneJournal = pruneJournal;
    }

    void add(StoredCheckpoint file) {
        object.store().checkpointIndex().add(file);
        object.store().extensions().forEach(StoreExtension::checkpointed);
    }

    /**
     * Appends the list of the object's files to the journal, and returns its position, which may not be durable yet.
     */
    long appendList(StoredCheckpoint newest) {
        StoreContext store = object.store();
        return store.contents()
                .directory()
                .enter(
                        store.storage(),
                        object.identity(),
                        newest.header().number(),
                        store.checkpointIndex().of(object.identity()));
    }

    /**
     * Deletes the files that exceed the number to keep. If this changes which file is the oldest, prunes the journal
     * too.
     */
    void prune() {
        StoreContext store = object.store();
        for (StoredCheckpoint each : store.checkpointIndex()
                .dropBeyond(object.identity(), object.type().keep())) {
            store.storage().deleteSnapshot(each.snapshot());
        }
        StoredCheckpoint oldest = store.checkpointIndex().oldest(object.identity());
        if (oldest != oldestAtLastPrune) {
            if (oldest != null) {
                object.log().forgetBefore(oldest.position());
            }
            pruneJournal.run();
            oldestAtLastPrune = oldest;
        }
    }
}
