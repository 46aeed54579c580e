package dev.reknit;

import org.jspecify.annotations.Nullable;

/**
 * Reports that part of an object's state could not be rolled back; the rest was. It is attached as suppressed to the
 * exception that caused the rollback. The objects that the message names keep the changes of the failed call. They
 * include objects that the call reached but that cannot be captured, such as a stream, whether or not the call changed
 * them.
 */
public final class StateRestoreException extends FaultToleranceException {
    private static final long serialVersionUID = 1;

    /**
     * Creates the exception.
     *
     * @param message the paths that could not be restored
     * @param cause the first failure, or null
     */
    public StateRestoreException(String message, @Nullable Throwable cause) {
        super("Checkpointed", message, cause);
    }
}
