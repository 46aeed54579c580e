package dev.reknit.runtime.atomic;

import java.util.List;

/**
 * What can keep or drop its part of an {@link AtomicUnit}: a store with the durable objects that were changed, or a transaction of something else. One
 * participant of each unit decides; the others are asked to prepare before, and are told of the decision.
 *
 * <p>All methods are called by the thread of the unit, while it holds the locks of its objects, but for {@link #awaitDecision} of a unit that has
 * one participant only. Two participants are equal if they stand for the same resource.
 *
 * @apiNote SPI, for authors of extensions.
 */
public interface Participant {
    /** What others find it by after a crash, to ask what it has decided. Unique among the participants of a process, and the same in the next. */
    String name();

    /**
     * The first phase: makes its part safe, so that it can be kept or dropped, whatever happens. Returns when it is, or leaves the
     * waiting to {@link #awaitPrepared}.
     *
     * @param decides who is to be asked if nobody tells
     * @throws RuntimeException if that cannot be done; the unit is taken back
     */
    void prepare(AtomicUnit unit, Participant decides);

    /**
     * Returns when what it has prepared is safe. Called when all have begun to prepare, so that their waits can overlap.
     *
     * @throws RuntimeException as {@link #prepare}
     */
    default void awaitPrepared(AtomicUnit unit) {}

    /**
     * Decides that the unit is kept: writes that down together with its own part, as one. It is not safe yet when this returns.
     *
     * @param prepared the others, who may ask later
     * @throws RuntimeException if that cannot be done; the unit is not decided, and is taken back
     */
    void decide(AtomicUnit unit, List<Participant> prepared);

    /**
     * Returns when what it has decided is safe.
     *
     * @throws RuntimeException if that will never be known before it is opened anew
     */
    void awaitDecision(AtomicUnit unit);

    /** The second phase: the unit is decided, and what was prepared is in effect from now on. Does not throw. */
    void finish(AtomicUnit unit);

    /** Whether it will never ask again what became of the unit, even after a crash. */
    default boolean isSettled() {
        return false;
    }

    /** The unit is not decided, and never will be: drops its part, prepared or not. Does not throw. */
    void takeBack(AtomicUnit unit);

    /**
     * It was prepared, and whether the unit is decided is known only when the participant that decides is opened anew. Nothing may build on either until
     * then. Does not throw.
     */
    void doubt(AtomicUnit unit);
}
