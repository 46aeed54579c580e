package dev.reknit.runtime.atomic;

import java.util.List;

/**
 * A transaction of something else, such as a database. A unit that it is in is kept if it commits. It may have begun before the first atomic call, and ends
 * the unit then, or belong to that call and end with it. For one thread.
 *
 * @hidden Internal; not part of the API.
 */
public interface OuterTransaction extends Participant {
    /** Counts the writes so far that can only be rolled back with the whole transaction. */
    long changes();

    /** Returns whether the application has rolled it back during the running atomic call. */
    default boolean hasRolledBack() {
        return false;
    }

    /** It began before the atomic call, and is to end the unit when it ends itself. */
    void attach(PendingUnit unit);

    /** An atomic call begins that can fail without ending the unit. */
    default void enterCall() {}

    /** That call has failed without {@link #changes}: rolls back its other statements, or counts them as a change. */
    default void rollBackQueries() {}

    /** That call has ended. */
    default void leaveCall() {}

    /**
     * Returns the transaction that is to decide, if the unit has used several databases.
     *
     * @throws RuntimeException as {@link #begin}
     */
    default OuterTransaction elect(AtomicUnit unit) {
        return this;
    }

    /** The outermost atomic call within it has returned or thrown. Not called if it belongs to that call. */
    void returned();

    /**
     * The unit is about to be kept: if it has changed anything, it decides.
     *
     * @param others who will be prepared then; they may be none
     * @return false if it has changed nothing; it has ended then, and the others decide
     * @throws RuntimeException if it cannot be committed; the unit is taken back
     */
    boolean begin(AtomicUnit unit, List<Participant> others);

    /**
     * Writes down that it decides, as a part of itself, while the others prepare. Not called if there are none.
     *
     * @throws RuntimeException as {@link #begin}
     */
    default void announce(AtomicUnit unit, List<Participant> others) {}

    /** All others were told that the unit is kept. */
    void finished(AtomicUnit unit, List<Participant> others);
}
