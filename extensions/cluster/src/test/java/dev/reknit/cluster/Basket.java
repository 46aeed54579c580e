package dev.reknit.cluster;

/** The keyed test objects, as all class loaders know them. */
public interface Basket {
    /** Adds an amount with tax, and returns the total. */
    long add(long net);

    long total();

    void write(String text);

    String text();

    /** Stores and returns values from each way of using {@code SecureRandom}. */
    String issueTokens();

    /** Returns the time of the call. */
    long stamp();

    /** Runs a task within a read. */
    void browse(Runnable consumer);
}
