package dev.reknit.cluster;

/** An object whose outcomes depend on a setting. */
public interface Bills {
    /** Adds an amount and its fee, and returns the total. Throws for a negative amount. */
    long bill(long cents);

    long billed();

    /** Makes the state too large for the log. */
    void inflate();
}
