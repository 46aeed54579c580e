package dev.reknit.runtime.state;

import org.jspecify.annotations.Nullable;

/**
 * Implemented by woven classes whose objects log their own changes. The weaver generates the methods, and only the
 * runtime calls them.
 *
 * <p>Each class in an object's hierarchy is a <i>level</i>, with its own stamp and its own code for the fields that it
 * declares. The <i>stamp</i> is the id of the scope that has saved those fields last. The most specific implementation
 * of a method delegates to its superclass.
 *
 * @hidden Linkage for woven code; not part of the API.
 */
public interface Tracked {
    /**
     * Restores the fields of one level from the log.
     *
     * @param level the number of superclasses of the level's class
     * @param stamp the level's stamp from before the fields were saved
     */
    void reknit$undo(int level, long stamp, UndoLog log);

    /** Passes to the log the value of each field that may hold an untracked object. */
    void reknit$reach(UndoLog log);

    /**
     * Stores the id of the thread that has last assigned a transient field, and returns the former id; 0 if there is
     * none.
     *
     * @param field the interned name of the field
     */
    default int reknit$assigned(String field, int thread) {
        return 0;
    }

    /** Returns the lock of the object's checkpointed methods; null before the first such call. */
    @Nullable
    InstanceLock reknit$lock();

    /**
     * Stores the lock. Called once, under a lock of the runtime. Passing null resets a clone, so that it has neither a
     * lock nor a stamp.
     */
    void reknit$lock(@Nullable InstanceLock lock);
}
