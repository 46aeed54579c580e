package dev.reknit;

/**
 * An instance behind a {@link Redundant} field with {@link Strategy#VOTE} whose answers depend on earlier calls. One
 * that has contradicted the majority, or missed a call, gets the state of the majority before it votes again. The field
 * makes one call at a time, so that all instances see the same order. Durable objects of one class are synchronized in
 * this way without this interface.
 *
 * @param <S> the state, in a form that all instances of the field understand
 */
public interface Stateful<S> {
    /** A copy of the state, which later calls do not change. */
    S checkpoint() throws Exception;

    /** Replaces the state by the checkpoint of another instance. If it throws, this one does not vote. */
    void restore(S checkpoint) throws Exception;
}
