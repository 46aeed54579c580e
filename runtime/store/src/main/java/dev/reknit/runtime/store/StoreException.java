package dev.reknit.runtime.store;

import dev.reknit.FaultToleranceException;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Thrown when a store operation fails. The message includes the fix. */
public class StoreException extends FaultToleranceException {
    private static final long serialVersionUID = 1;

    /**
     * Creates the exception.
     *
     * @param message what could not be done, where the store is, and what to do about it
     */
    public StoreException(String message, @Nullable Throwable cause) {
        super("Checkpointed", message, cause);
    }

    /**
     * Wraps an I/O error, and adds advice for it.
     *
     * @param what the failed operation, as the beginning of a sentence
     */
    public static StoreException on(String what, IOException cause) {
        return new StoreException(what + ": " + IoErrorAdvice.on(cause) + ".", cause);
    }
}
