package dev.reknit;

/**
 * An instance whose answers depend on earlier calls, behind a {@link Redundant} field with {@link Strategy#VOTE}. An
 * instance that has contradicted the majority or missed a call receives the state of the majority before it votes
 * again. The field makes one call at a time, so that all instances see the calls in the same order. Durable objects of
 * one class are synchronized in this way without implementing this interface.
 *
 * @param <S> the state, in a form that all instances of the field understand
 */
public interface Stateful<S> {
    /** Returns a copy of the state that later calls do not change. */
    S checkpoint() throws Exception;

    /**
     * Replaces the state with the checkpoint of another instance. If this method throws, this instance does not vote.
     */
    void restore(S checkpoint) throws Exception;
}
