package dev.reknit.runtime.state;

import org.jspecify.annotations.Nullable;

/**
 * Is told what a thread puts in the place of the old values that its {@link UndoLog} has. Collections tell while they are changed, once the log
 * {@linkplain UndoLog#beginRepeatable was asked}; fields and arrays are {@linkplain UndoLog#digestSince(int, int, Digests, WrittenValues) looked at afterwards}.
 *
 * @hidden Internal; not part of the API.
 */
public interface WrittenValues {
    /** A collection gets an element, a key or a value; one that was copied has got it. */
    void given(@Nullable Object value);

    /** A map gets a value for a key, which it may have already. */
    void mapped(@Nullable Object key, @Nullable Object value);

    /**
     * Fields of a woven object were written.
     *
     * @param before has what they referred to, from one index up to another
     */
    void fields(Object holder, @Nullable Object[] before, int from, int to);

    /** Whether it is to be told of the elements of an array. */
    boolean follows(Object array);

    /** Whether it wants to know if it has all that was written, and has so far. */
    boolean isWhole();

    /** Something was changed that is neither told nor in a digest. */
    void passedOver();

    /** The call goes through a hash table that may have another order when it is run again. */
    void metUnsteadyOrder();

    /** Whether it is to be told when an object that was copied has been changed. */
    boolean followsCopied(Object object);

    /** Such an object holds something else than its copy. */
    void changed(Object copied);

    /** Whether it is to be told of the fields of an object that was copied. */
    boolean followsFields(Object holder);

    /** A field of such an object holds something else than its copy; primitives are boxed. */
    void replaced(Object holder, @Nullable Object old, @Nullable Object now);

    /**
     * An array has another element.
     *
     * @param reference null in an array of primitives
     * @param bits of the primitive; 0 in an array of references
     */
    void element(int index, @Nullable Object reference, long bits);
}
