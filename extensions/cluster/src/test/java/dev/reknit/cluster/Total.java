package dev.reknit.cluster;

/** The interface of a test object whose class has no cluster annotations. */
public interface Total {
    /** Adds an amount, and returns the sum. */
    long add(int amount);

    /** The same, but an alternate adds the absolute value of a negative amount. */
    long addAnyway(int amount);

    /** A getter of a superclass. */
    long sum();

    /** Only reads, with arguments; throws an {@link ArithmeticException} for zero parts. */
    double share(long parts, double... extra);

    /** Only reads, within a policy. */
    int calls();
}
