package dev.reknit.runtime.state;

import dev.reknit.runtime.internal.Internal;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Extends the {@link InstanceLock} of a durable object to other processes that use the same store. Before a call, it
 * excludes those processes and loads their changes. After the outermost call, a {@link Completion} commits.
 *
 * @hidden Internal; not part of the API.
 */
public interface Residence {
    /**
     * Excludes other processes, takes the object's lock, and brings the state up to date. The caller releases the lock
     * on a failure.
     *
     * @param limitNanos how long an atomic call may wait; negative for any other call
     * @param lock waits for the object's lock, and takes it
     */
    default void enter(long limitNanos, Runnable lock) {
        awaitHandover();
        lock.run();
        acquire();
    }

    /**
     * Takes the object's lock and brings the state up to date, without excluding other processes. The caller releases
     * the lock, also on a failure.
     *
     * @param lock waits for the object's lock, and takes it
     */
    default void enterToRead(Runnable lock) {
        enter(-1, lock);
    }

    /**
     * Excludes other processes from several objects at once. The caller then {@linkplain #enter enters} them in order.
     *
     * @param objects this object and those that follow it in the order of locking
     * @return the number of leading objects that need no further call of this method; at least 1
     */
    default int reserve(List<Residence> objects, long limitNanos) {
        return 1;
    }

    /** Returns whether this thread keeps the lock beyond the end of a call, until the {@link Completion}. */
    default boolean isRetained() {
        return false;
    }

    /**
     * Returns whether the application's transaction holds the object, so that a rollback to an earlier savepoint
     * releases it.
     */
    default boolean followsSavepoints() {
        return false;
    }

    /** Releases a {@linkplain #isRetained retained} lock early, after all changes under it were rolled back. */
    default void leaveRolledBack() {}

    /** Notes the result of a method, which the caller may use after the lock is released. */
    @Internal
    default void returned(Object result) {}

    /** Saves the object's transient fields, and returns the task by which a rollback restores them; null if none. */
    @Internal
    default @Nullable Runnable captureCaches() {
        return null;
    }

    /** Saves the transient fields of a newly locked object, for a rollback of the innermost open call, if any. */
    @Internal
    static void captureInOpenCall(Residence object) {
        UndoLog log = UndoLog.ofThread();
        if (log.depth() > 0) {
            log.scope(log.depth() - 1).caches().capture(object);
        }
    }

    /** Runs before the default {@link #enter} takes the lock. */
    void awaitHandover();

    /** Runs after the default {@link #enter} has taken the lock. */
    void acquire();

    /** Returns the object's place in the order of locking, which is the same in all processes. */
    int rank();

    /** Returns a text that orders the objects of equal {@link #rank}, and is the same in all processes. */
    default String tieBreaker() {
        return "";
    }

    /**
     * Ends the outermost call of a thread on shared objects: commits their changes, and releases the retained locks.
     *
     * @hidden Internal; not part of the API.
     */
    interface Completion {
        /** Returns the completion of this thread's outermost call; null if it has none yet. */
        static @Nullable Completion current() {
            return UndoLog.ofThread().completion;
        }

        /** Sets the completion of the outermost call that this thread is in, or is about to enter. */
        static void set(Completion completion) {
            UndoLog.ofThread().completion = completion;
        }

        /** Throws if the changes since a position of the undo log must not be committed. */
        @Internal
        default void beforeCommit(UndoLog log, int from) {}

        /**
         * Notes that changes were rolled back, possibly only those of a nested call or since a savepoint.
         *
         * @param isIdle true for an object if the transaction continues, and no enclosing call runs on that object
         */
        @Internal
        default void rolledBack(Predicate<Object> isIdle) {}

        /**
         * Completes the call, after its last scope has closed. Throws only if the call was not rolled back and its
         * changes cannot be committed.
         */
        void complete(boolean isRolledBack);
    }
}
