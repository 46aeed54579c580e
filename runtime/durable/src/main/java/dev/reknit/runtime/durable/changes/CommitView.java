package dev.reknit.runtime.durable.changes;

import dev.reknit.runtime.durable.context.ObjectContext;
import dev.reknit.runtime.encoding.write.ObjectTable;
import dev.reknit.runtime.state.ChangeTracker;
import dev.reknit.runtime.state.StateParts;
import dev.reknit.runtime.state.UndoLog;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The {@link UnsavedState} of an object as a commit sees it: finds the changes of a transaction, and the parts that
 * have moved between objects. Guarded by the object's lock, unless stated otherwise.
 */
public interface CommitView {
    /** Returns the state whose parts a change tracker tracks; null if they belong to no durable object. */
    static @Nullable CommitView of(ChangeTracker tracker) {
        return ObjectTable.listener(tracker) instanceof UnsavedState state ? state : null;
    }

    /**
     * Compares the untracked parts that a call or a transaction may have changed through a reference that it obtained
     * earlier.
     *
     * @return whether a caller holds an object that may be a new part, which cannot be compared
     */
    boolean compareAfterCall(Consumer<Object> changed);

    /** Notes a change of a part outside of the undo log. Called by any thread. */
    void written(Object object);

    /** Notes that an encoded record is not in the journal, or has no effect there. */
    void recordFailed(EncodedCheckpoint record);

    /**
     * Runs an action with the object's lock and returns its result; false if calls keep the lock busy. For any thread.
     */
    boolean betweenCalls(BooleanSupplier action);

    /** Returns whether an object is reachable from the durable object. Takes time proportional to the state. */
    boolean has(Object part);

    /** Returns the given objects that are reachable from the durable object, using a single search. */
    List<Object> having(List<Object> parts);

    /** As {@link #having}, for parts that have probably moved away. Repeated calls need not search a large state. */
    List<Object> remaining(List<Object> parts);

    /** Releases those of some parts that another object has taken, and that this state no longer has. Any thread. */
    void mayHaveLost(List<Object> parts);

    /** Returns whether the next record may have a reference to a durable object. */
    boolean mayReferTo(Object durable);

    /**
     * Returns whether a changed object may be a part of this state, either because it has been a part before, or
     * because the state was never saved.
     */
    boolean mayHave(Object object);

    /** Returns whether an object that the undo log has copied may be a part that has changed. */
    boolean mayHaveChanged(Object copied);

    /** Returns whether a part was added to the state by the journal record whose outcome is not yet known. */
    boolean isNew(Object part);

    /** Returns whether there is a saved state that the next record can build on. */
    boolean hasCheckpoint();

    /**
     * Notes the arguments of the call whose entries begin at {@code from}, so that the next record saves the parts among them that the call stores.
     *
     * @param commits whether the object is known to take part in the commit
     * @return whether one of these parts has an unreported change, which is now pending
     */
    boolean given(UndoLog log, int from, boolean commits);

    /** Returns whether the state may be changed by reflection, so that every save compares all parts. */
    boolean isAlwaysAudited();

    /** Returns whether the object is closed. Called by any thread. */
    boolean isClosed();

    /** Returns the durable object that has this state now. */
    ObjectContext object();

    ObjectTable table();

    PendingChanges pending();

    WatchList watchList();

    CallChanges callChanges();

    StateParts parts();
}
