package dev.reknit.jdbc;

import java.util.List;
import java.util.function.Supplier;

/** A durable object with many kinds of state, as all class loaders know it. */
public interface Warehouse {
    /** The parts of the state, each of which a call can change by itself. */
    enum Part {
        FIELD,
        NESTED_FIELD,
        MAP,
        TREE,
        SET,
        LIST,
        LIST_ELEMENT,
        NESTED_LIST,
        RECORDS,
        BYTES,
        OBJECT_ARRAY,
        DEQUE,
        LINKED_MAP,
        ACCESS_ORDERED_MAP,
        LINKED_SET,
        HEAP,
        BITS,
        COUNTER,
        /** A set whose keys are objects. */
        KEYED_BY_OBJECT
    }

    /** Makes a small change that depends on the seed and the state alone. */
    void change(Part part, long seed);

    /** Makes the changes of a part, and then throws. */
    void fail(Part part, long seed);

    /** Makes a part hold about that many bytes. */
    void fill(Part part, int bytes);

    /** Returns the whole state as text. Declared read-only. */
    String contents();

    /** The same, without that declaration. */
    String contentsWithLock();

    /** A plain getter. */
    long count();

    long countSynchronized();

    long countInSynchronizedBlock();

    /** Returns a part that keeps its identity unless the object is reloaded. */
    Object marker();

    byte[] bytes();

    /** Returns the elements of a deque or linked map, which keep their identity unless it is refilled. */
    List<Object> elements(Part part);

    /** Declared read-only. */
    <T> T reading(Supplier<T> body);

    /** Declared read-only, although it is not. */
    void changeWhileReading(Part part);

    void atomically(Runnable body);

    void incrementSynchronized();
}
