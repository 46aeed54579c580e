package dev.reknit.runtime.durable.context;

import dev.reknit.runtime.durable.pack.Identity;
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
     * Called when the current thread is about to add an entry to the index. May delay the thread.
     *
     * @param call the undo log of the thread's outermost call; null if there is none
     */
    default void beforeIndexGrows(@Nullable UndoLog call) {}

    /**
     * Called after a checkpoint file was added to the index. The checkpoint writer calls this method and the next two.
     */
    default void checkpointed() {}

    /**
     * Called when the journal is about to be pruned up to a position, because checkpoint files have replaced the
     * earlier records.
     */
    default void pruning(long before) {}

    /**
     * Called before checkpoint files are deleted. Those files may be the only evidence that the missing start of the
     * journal was pruned rather than lost.
     */
    default void removingFiles() {}

    /** Called when an object is about to be removed by a tombstone. May be called by any thread. */
    default void removing(Identity identity) {}

    /** Called when a tombstone has become durable. May be called by any thread. */
    default void removed() {}

    /** Throws if {@link #erase} could not succeed. Called before a deletion begins. */
    default void checkErasable(Set<Identity> identities) {}

    /** Erases every trace of deleted objects from the extension's own files in the store. */
    default void erase(Set<Identity> identities) {}

    /** Called before the last checkpoints are written, when the store is being closed or the JVM is exiting. */
    default void stopping() {}

    /** Called when the JVM is exiting, and the last checkpoints are durable. */
    default void exited() {}

    /** Called when the last checkpoints have been written, and the underlying store is about to be closed. */
    default void closed() {}
}
