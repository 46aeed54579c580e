package dev.reknit.runtime.store;

import org.jspecify.annotations.Nullable;

/**
 * Thrown after a write or an fsync has failed. The store rejects writes until it is reopened. Acknowledged records are
 * durable; any prefix of the others may be too.
 */
public final class StoreFailedException extends StoreException {
    private static final long serialVersionUID = 1;

    /**
     * Creates the exception.
     *
     * @param message the failure, the last durable position, and the fix
     */
    public StoreFailedException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
