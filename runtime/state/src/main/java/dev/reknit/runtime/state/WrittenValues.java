package dev.reknit.runtime.state;

import org.jspecify.annotations.Nullable;

/**
 * Receives the values that a call writes, for a hash that shows whether a replay of the call writes the same ones. The
 * {@link UndoLog} itself holds only the old values. Collections report values as they are changed, during a
 * {@linkplain UndoLog#beginReplayable replayable call}; fields and arrays are
 * {@linkplain UndoLog#digestSince(int, int, Digests, WrittenValues) examined afterwards}.
 *
 * @hidden Internal; not part of the API.
 */
public interface WrittenValues {
    /** Reports an element, key or value that is added to a tracked collection, or was added to a copied one. */
    void given(@Nullable Object value);

    /** Reports that a map gets a value for a new or existing key. */
    void mapped(@Nullable Object key, @Nullable Object value);

    /**
     * Reports that fields of a woven object were written.
     *
     * @param before contains their old references, in the range from {@code from} to {@code to}
     */
    void fields(Object holder, @Nullable Object[] before, int from, int to);

    /** Returns whether changes to the elements of an array should be reported. */
    boolean follows(Object array);

    /** Returns whether this instance needs to see every write, and none was {@linkplain #passedOver omitted} so far. */
    boolean isWhole();

    /** Reports that a change occurred that is neither reported in detail nor included in a hash. */
    void passedOver();

    /** Reports that the call iterates over a hash table whose order may differ on replay. */
    void metUnsteadyOrder();

    /** Returns whether to report a change to an untracked object, which the call has copied for rollback. */
    boolean followsCopied(Object object);

    /** Reports that an object for which {@link #followsCopied} is true differs from its copy. */
    void changed(Object copied);

    /** Returns whether changes to the fields of a copied object should be reported. */
    boolean followsFields(Object holder);

    /** Reports a changed field of an object for which {@link #followsFields} is true. Primitives are boxed. */
    void replaced(Object holder, @Nullable Object old, @Nullable Object now);

    /**
     * Reports the new value of an array element.
     *
     * @param reference the value; null in an array of primitives
     * @param bits the bits of the primitive; 0 in an array of references
     */
    void element(int index, @Nullable Object reference, long bits);
}
