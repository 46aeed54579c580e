package dev.reknit.jdbc;

import java.util.function.BiConsumer;

/** A woven workflow that charges, and then books, as every class loader sees it. A failed run refunds. */
public interface Transfers {
    /** The annotations of the step that books. */
    enum Booking {
        ATOMIC,
        ATOMIC_WITH_FALLBACK,
        NOT_ATOMIC
    }

    void transfer(String key, Booking booking);

    /** Sets the body of the steps, which gets the step's name and the run's key. */
    void onStep(BiConsumer<String, String> body);
}
