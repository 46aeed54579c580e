package dev.reknit.jdbc.shared;

/** A durable object with three registers: a field of its own, a field of a part, and an element of an array. */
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

    Value value();

    /** Returns the previous value. */
    Value replace(Value next);

    Part part();

    Value[] array();
}
