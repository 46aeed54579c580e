package dev.reknit.jdbc;

/** The interface of an application that keeps money in a durable object. Known to all class loaders. */
public interface Till {
    /** Runs a task in an atomic method. */
    void atomically(Runnable body);

    /** The same, with an exception that Spring does not roll back for. */
    void atomicallyOrThrow(Runnable body) throws Exception;

    /** Adds an amount, and returns the balance. */
    long deposit(long amount);

    /** Returns the balance without waiting. */
    long balance();

    /** Constructs a till with another account. */
    Till other(String owner);
}
