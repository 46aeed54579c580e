package dev.reknit.benchmarks.state;

/** Fields and an array for the benchmarks to write to. */
public interface Cells {
    /** The number of objects and elements. It is small, so that all fit in the L1 cache, woven or not. */
    int COUNT = 250;

    /** Creates the woven or the plain implementation. */
    static Cells of(String by) {
        return by.equals("Reknit") ? new ReknitCells() : new PlainCells();
    }

    /** Writes one field. */
    void set(long value);

    /** Writes a field of each of {@link #COUNT} objects. */
    void setEach(long value);

    /** Writes {@link #COUNT} elements of an array. */
    void fill(long value);

    /** Calls {@link #setEach} in a new scope, so that each write is the first write to its object in that scope. */
    void setEachInScope(long value);

    /** In a scope of its own, writes one field {@link #COUNT} times. */
    void setAgainInScope(long value);

    /** Returns the last value written to the single field. */
    long value();
}
