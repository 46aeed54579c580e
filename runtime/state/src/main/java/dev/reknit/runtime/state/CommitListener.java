package dev.reknit.runtime.state;

import dev.reknit.runtime.event.Site;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Is told of what checkpointed calls on one object changed.
 *
 * @hidden Internal; not part of the API.
 */
public interface CommitListener {
    /**
     * A call on the object that is not within another one on it has ended and logged something, and its changes stand, unless a
     * scope around it on another object takes them back. Called with the object's lock held, on the thread of the call. Does not throw.
     *
     * @param log has the entries of the call, and of calls around it
     * @param from where those of the call begin, for {@link UndoLog#changedSince}
     * @param settled whether there is no such scope; otherwise {@link #settled} is called when the last of them has ended
     */
    void committed(UndoLog log, int from, boolean settled);

    /**
     * The same for a {@linkplain UndoLog#beginRepeatable repeatable} call within another one on the object. That one will tell of its changes again.
     *
     * @param settled whether no scope on another object is around these
     */
    default void committedWithin(UndoLog log, int from, boolean settled) {}

    /**
     * A call on the object goes on, and a repeatable one within it may meet what it has changed. Called as {@link #committed} is.
     *
     * @param changes names those that were not told yet
     */
    default void changedSoFar(Consumer<ChangedObjects> changes) {}

    /** All scopes have ended that were open around a call that was told of. Called without the object's lock. Does not throw. */
    void settled();

    /**
     * A scope around a call that was {@linkplain #committed told of} takes back what it changed. Called without the object's lock, on the
     * thread of the call. Does not throw.
     */
    void takenBack();

    /**
     * A thread that is in no call on the object is about to wait for its lock. What this throws reaches the caller, and the call is not made.
     *
     * @param site the method that is called
     */
    default void entering(Site site) {}

    /**
     * A call that is within no other on the object, or an atomic unit, has ended and is about to give up the object's lock. Must not wait.
     *
     * @param site the method that was called; null for a unit
     */
    default void leaving(Answer answer, @Nullable Site site) {}

    /** A call returns something that cannot tell when it is changed, and may be a part of the state. Called with the object's lock held. */
    default void handedOut(Object result) {}

    /** Whether the call that goes on is to look for copied parts of the state among its arguments. Called with the object's lock held, as is the next. */
    default boolean restoresArguments() {
        return false;
    }

    /** Whether an object may be a part of the state. */
    default boolean mayHave(Object part) {
        return false;
    }

    /** The parts of the state, for {@link TouchLog}; null if calls are not to look for unlogged changes. */
    default @Nullable StateParts parts() {
        return null;
    }

    /** Whether other machines have the object, too, so that nobody may wait for its calls within a scope on it. */
    default boolean isReplicated() {
        return false;
    }

    /** Whether what a call has logged from a mark on changes an object that {@linkplain InstanceLock#refuse refuses} changes. Does not throw. */
    default boolean isChanged(UndoLog log, int from) {
        return true;
    }

    /** What keeps the objects of the object's state; null if nothing does. */
    default @Nullable Keeper keeper() {
        return null;
    }
}
