package dev.reknit.cluster;

/** What the tests do with an object whose class says nothing of clusters. */
public interface Total {
    /** The sum after an amount was added. */
    long add(int amount);

    /** The same; what is negative is added by an alternate, without its sign. */
    long addAnyway(int amount);

    /** A getter of a superclass. */
    long sum();

    /** Only reads, with arguments; throws an {@link ArithmeticException} for no parts. */
    double share(long parts, double... extra);

    /** Only reads, within a policy. */
    int calls();
}
