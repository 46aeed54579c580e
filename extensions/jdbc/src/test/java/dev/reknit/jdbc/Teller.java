package dev.reknit.jdbc;

/** Runs code while it holds the lock of one durable object. Known to all class loaders. */
public interface Teller {
    void atomically(Runnable body);

    void journaled(Runnable body);

    /** Returns the number of committed calls. */
    long calls();
}
