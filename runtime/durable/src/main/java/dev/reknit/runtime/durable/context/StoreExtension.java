package dev.reknit.runtime.durable.context;

import dev.reknit.runtime.durable.Identity;
import dev.reknit.runtime.state.UndoLog;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An optional feature that follows the life cycle of one store, such as compaction or scheduled backups. It is
 * {@linkplain StoreContext#extend added} before the first object is constructed. Every method does nothing by default.
 */
public interface StoreExtension {
    /** Returns whether small objects may stay in the journal, because this extension bounds its size. */
    default boolean boundsJournal() {
        return false;
    }

    /**
     * This thread is about to add an entry to the index. May delay the thread.
     *
     * @param call the undo log of the thread's outermost call; null if there is none
     */
    default void beforeIndexGrows(@Nullable UndoLog call) {}

    /** A checkpoint file was added to the index. Called by the checkpoint writer, as are the next three methods. */
    default void checkpointed() {}

    /** Checkpoint files have replaced the journal before a position, which is about to be pruned. */
    default void pruning(long before) {}

    /** Checkpoint files are about to be deleted that may be the only ones which account for the pruned journal. */
    default void removingFiles() {}

    /** An object is about to be removed by a tombstone. Called by any thread. */
    default void removing(Identity identity) {}

    /** A tombstone is durable. Called by any thread. */
    default void removed() {}

    /** Erases every trace of deleted objects from the extension's own files in the store. */
    default void erase(Set<Identity> identities) {}

    /** The last checkpoints are about to be written, because the store is being closed or the JVM exits. */
    default void stopping() {}

    /** The JVM exits, and the last checkpoints are durable. */
    default void exited() {}

    /** The last checkpoints are written, and the underlying store is about to be closed. */
    default void closed() {}
}
