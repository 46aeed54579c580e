package dev.reknit;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when the saved state of a durable object cannot be recovered. The store is unchanged. The object saves
 * nothing, and its {@link Journaled} methods throw. Other objects are not affected.
 */
public final class StateRecoveryException extends FaultToleranceException {
    private static final long serialVersionUID = 1;

    /**
     * Creates the exception.
     *
     * @param message the object, the reason, and the fix
     * @param cause the cause, or null
     */
    public StateRecoveryException(String message, @Nullable Throwable cause) {
        super("Checkpointed", message, cause);
    }
}
