package dev.reknit.jdbc;

import java.util.function.BiConsumer;

/** A woven workflow, as every class loader sees it. */
public interface Orders {
    /** Runs three atomic steps, and returns the amount. */
    long place(String key, long amount);

    /** Runs three steps that are not atomic. */
    void announce(String key);

    /** Sets the body of the steps, which gets the key and the number of the step. */
    void onStep(BiConsumer<String, Integer> body);
}
