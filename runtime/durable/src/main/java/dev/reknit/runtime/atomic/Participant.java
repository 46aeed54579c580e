package dev.reknit.runtime.atomic;

import java.util.List;

/**
 * A resource that commits or rolls back its part of an {@link AtomicUnit}, such as a store or a database transaction.
 * One participant of each object transaction decides. The others prepare first, and are notified of the decision.
 *
 * <p>The object transaction's thread calls the methods while it holds the locks of its objects, except {@link
 * #isSettled}, and {@link #awaitDecision} of a sole participant. Two participants are equal if they stand for the same resource.
 *
 * <p>An application cannot add a participant. It enlists an {@code XAResource} in a Jakarta transaction instead.
 *
 * @apiNote SPI, for authors of extensions.
 */
public interface Participant {
    /**
     * Returns the name by which other participants find this one after a crash. The name is unique in the process, and
     * stable across restarts.
     */
    String name();

    /**
     * Phase one: makes this participant's part durable, so that it can commit or roll back after any failure. May leave
     * the waiting to {@link #awaitPrepared}.
     *
     * @param decides the participant to ask for the outcome after a crash
     * @throws RuntimeException if the preparation fails; the object transaction is rolled back
     */
    void prepare(AtomicUnit unit, Participant decides);

    /**
     * Waits until this participant's prepared part is durable. Called after all participants have begun to prepare, so
     * that their waits overlap.
     *
     * @throws RuntimeException as {@link #prepare}
     */
    default void awaitPrepared(AtomicUnit unit) {}

    /**
     * Commits the object transaction, by writing the decision atomically with this participant's own part. Need not
     * wait until the write is durable.
     *
     * @param prepared the other participants, which may ask for the outcome later
     * @throws RuntimeException if nothing was decided; the object transaction is rolled back
     */
    void decide(AtomicUnit unit, List<Participant> prepared);

    /**
     * Waits until this participant's decision is durable.
     *
     * @throws RuntimeException if the outcome is unknown
     */
    void awaitDecision(AtomicUnit unit);

    /** Phase two: commits this participant's prepared part. Does not throw. */
    void finish(AtomicUnit unit);

    /**
     * Returns whether this participant will never ask for the outcome again, even after a crash. Any thread may call
     * this.
     */
    default boolean isSettled() {
        return false;
    }

    /** Rolls back this participant's part, whether or not it is prepared. Does not throw. */
    void takeBack(AtomicUnit unit);

    /**
     * Reports that the outcome of this participant's prepared part is unknown, so no later change may depend on that
     * part. Does not throw.
     */
    void doubt(AtomicUnit unit);
}
