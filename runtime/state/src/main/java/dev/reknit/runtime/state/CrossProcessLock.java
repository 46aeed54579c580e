package dev.reknit.runtime.state;

import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Extends the {@link InstanceLock} of a durable object to other processes that use the same store. Before a call, it
 * excludes those processes and loads their changes. After the outermost call, a {@link Completion} commits. Until then
 * this lock may <i>retain</i> the instance lock, although the call that took it has ended.
 *
 * @hidden Internal; not part of the API.
 */
public interface CrossProcessLock {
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
        enter(/* limitNanos= */ -1, lock);
    }

    /**
     * Excludes other processes from several objects at once. The caller then {@linkplain #enter enters} them in order.
     *
     * @param objects this lock, and those of the objects that follow in the order of locking
     * @return how many of them, counted from the first, are dealt with; at least 1. The caller asks again for the rest
     */
    default int reserve(List<CrossProcessLock> objects, long limitNanos) {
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

    /** Makes the next use of the object reload its state. Needs neither the lock nor heap. */
    default void discardState() {}

    /** Notes the result of a method, which the caller may use after the lock is released. */
    default void returned(Object result) {}

    /** Returns whether an object is not in the state, but has a class that the state can hold. */
    default boolean mayAdd(Object entity) {
        return false;
    }

    /** Protects the tracked parts of a shared object from changes without its lock. */
    interface Guard {
        /** Returns the shared object; null if this process no longer uses it. */
        @Nullable
        Object owner();

        /** Throws to reject a write to a part. */
        void checkWrite(Object part);

        /** Called before a call first logs or copies a part, and so may change it. Must not throw. */
        void beforeUse(Marked part);
    }

    /** Has a guard see the writes to a change tracker's tracked parts, for as long as the caller refers to it. */
    static void guardWrites(ChangeTracker tracker, Guard guard) {
        WriteGuard.CHECKS.put(ChangeTracker.trackerId(tracker.unnumbered()), guard);
        ScopeSlot.hasWriteGuards = true;
    }

    /** Returns whether a query locks the object now, so that this thread's transaction may change its result. */
    default boolean locksForQuery(Class<?> resultType) {
        return false;
    }

    /** The step of the default {@link #enter} before it takes the lock. Unused if {@code enter} is overridden. */
    void awaitHandover();

    /** The step of the default {@link #enter} after it has taken the lock. Unused if {@code enter} is overridden. */
    void acquire();

    /** Returns the object's place in the order of locking, which is the same in all processes. */
    int rank();

    /** Returns a text that orders the objects of equal {@link #rank}, and is the same in all processes. */
    default String tieBreaker() {
        return "";
    }

    /**
     * Ends the outermost call of a thread on shared objects: commits their changes, and releases the retained locks.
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
        default void beforeCommit(UndoLog log, int from) {}

        /** Returns a hash of the changes that the call has made so far to the parts of shared objects. */
        default long hashOfExactChanges(UndoLog log) {
            return 0;
        }

        /**
         * Commits a call that is not atomic, while its outermost scope is still open.
         *
         * @param rollBack receives the failure before it is thrown, if it is certain that nothing was stored
         */
        default void commit(@Nullable Object receiver, Consumer<Throwable> rollBack) {}

        /** Notes that changes were rolled back, possibly only those of a nested call or since a savepoint. */
        default void rolledBack() {}

        /**
         * Completes the call, after its last scope has closed. Throws only if the call was not rolled back and its
         * changes cannot be committed.
         */
        void complete(boolean isRolledBack);
    }
}
