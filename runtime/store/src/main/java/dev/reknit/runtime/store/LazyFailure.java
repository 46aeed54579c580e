package dev.reknit.runtime.store;

import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The failure of a journal. Recording it needs no heap, because a lack of heap may be its cause; the exception is built
 * when it is read. Thread-safe.
 */
final class LazyFailure {
    private final Function<Throwable, String> message;
    private volatile @Nullable Throwable cause;
    private volatile @Nullable StoreFailedException built;

    LazyFailure(Function<Throwable, String> message) {
        this.message = message;
    }

    void set(Throwable why) {
        cause = why;
    }

    boolean isSet() {
        return cause != null;
    }

    /** Returns the exception for the latest cause; null if there is none. */
    @Nullable
    StoreFailedException get() {
        Throwable why = cause;
        StoreFailedException known = why == null ? null : built;
        if (why != null && (known == null || known.getCause() != why)) {
            known = new StoreFailedException(message.apply(why), why);
            built = known;
        }
        return known;
    }
}
