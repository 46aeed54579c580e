package dev.reknit.jdbc;

/** What a program has that keeps money in a durable object. Known to all class loaders. */
public interface Till {
    /** Calls something within an atomic method. */
    void atomically(Runnable body);

    /** The same, with an exception that Spring does not roll back for. */
    void atomicallyOrThrow(Runnable body) throws Exception;

    /** Adds to what is there, and returns it. */
    long deposit(long amount);

    /** What is there; does not wait for anybody. */
    long balance();

    /** Constructs a till with another account. */
    Till other(String owner);
}
