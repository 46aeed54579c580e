package dev.reknit.runtime.store;

import dev.reknit.FaultToleranceException;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** What a store could not do, and what to do about it. */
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
     * What an error of the operating system has prevented, and what somebody can do about it.
     *
     * @param what as the beginning of a sentence
     */
    public static StoreException on(String what, IOException cause) {
        return new StoreException(what + ": " + Advice.on(cause) + ".", cause);
    }
}
