package dev.reknit.jdbc.shared;

import com.google.common.collect.Multiset;
import java.util.List;
import java.util.Map;

/**
 * A durable object with six registers: a field of its own, a field of a part, and the element of an array, a list, a
 * map and a library's collection.
 */
public interface Registers {
    /** The amount with which each register begins. */
    long OPENING = 10;

    /** A value, with the number of the call that has written it; 0 for none. */
    record Value(int writer, long amount) {}

    /** A mutable part. */
    interface Part {
        Value value();

        /** Returns the previous value. */
        Value replace(Value next);
    }

    /** The woven code that uses a library's collection, as an application would. */
    interface Bags {
        Value valueOf(Multiset<Value> bag);

        /** Returns the previous value. */
        Value replace(Multiset<Value> bag, Value next);
    }

    Value value();

    /** Returns the previous value. */
    Value replace(Value next);

    Part part();

    Value[] array();

    List<Value> list();

    Map<Value, Boolean> map();

    Multiset<Value> bag();

    /** Returns a list in a field that is not final, which a change of another process therefore replaces. */
    List<String> notes();
}
