package dev.reknit;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when part of an object's state cannot be captured for rollback. The {@link Checkpointed} method was not run.
 * The message names the field path. Only outermost calls throw it; for objects that a running call reaches later, see
 * {@link StateRestoreException}.
 */
public final class StateCaptureException extends FaultToleranceException {
    private static final long serialVersionUID = 1;

    /**
     * Creates the exception.
     *
     * @param message the field path, what was found there, and how to fix it
     * @param cause the cause, or null
     */
    public StateCaptureException(String message, @Nullable Throwable cause) {
        super("Checkpointed", message, cause);
    }
}
