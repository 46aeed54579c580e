package dev.reknit.runtime.durable.context;

import dev.reknit.runtime.atomic.Participant;
import dev.reknit.runtime.state.CrossProcessLock;
import dev.reknit.runtime.state.InstanceLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An object of a {@linkplain dev.reknit.runtime.durable shared store} that no process owns: each may hold a copy, and
 * call it. A call locks its row in the database, and catches up if another process has changed it. Getters take no
 * lock: they compare the copy's version with the row's. As a {@link CrossProcessLock}, it extends the object's lock to
 * those processes. Thread-safe.
 */
public interface MovableObject extends CrossProcessLock {
    /** Locks the row, takes the object's lock by running {@code lock}, and brings the state up to date. */
    @Override
    void enter(long limitNanos, Runnable lock);

    /** Unused, since {@link #enter} is overridden. */
    @Override
    default void awaitHandover() {}

    /** Unused, since {@link #enter} is overridden. */
    @Override
    default void acquire() {}

    /** Returns the movable view of an object; null if the object is not movable. */
    static @Nullable MovableObject of(Object object) {
        return of(InstanceLock.of(object));
    }

    /** As {@link #of(Object)}, for the object that owns the given lock. */
    static @Nullable MovableObject of(InstanceLock lock) {
        return lock.crossProcessLock() instanceof MovableObject movable ? movable : null;
    }

    /**
     * Runs a task on an object, which need not be movable. A movable object is up to date and locked during the task,
     * and is committed afterwards.
     */
    static <T> T whileLocked(Object object, Supplier<T> task) {
        MovableObject movable = of(object);
        return movable == null ? task.get() : movable.locked(task);
    }

    /** As {@link #whileLocked}, in a transaction of its own unless this thread has the lock already. */
    <T> T locked(Supplier<T> task);

    /** The body of a method that only reads fields, and may therefore be repeated. */
    @FunctionalInterface
    interface Getter {
        @Nullable
        Object get(Object object) throws Throwable;
    }

    /** Runs a getter on a committed state that includes every call that has returned in any process. */
    @Nullable
    Object read(Getter getter) throws Throwable;

    /** Returns whether this thread is within a call on the object, or within one of its getters. */
    boolean isUsedByThisThread();

    /**
     * Commits the object's constructed state, unless a state is already saved. Returns false if a call has the object
     * locked.
     */
    boolean trySaveConstructed();

    /**
     * Returns the object's participant in the commit of the transaction that has locked the object.
     *
     * @param journal writes the changes to the object's journal, which is only in memory until the commit
     */
    Participant participant(StagedParticipant journal);

    /** Saves the changes that were made outside of calls, and closes the object. */
    void release();
}
