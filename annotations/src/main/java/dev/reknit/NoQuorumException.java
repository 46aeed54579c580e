package dev.reknit;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when a call on a {@link Replicated} object is rejected because this member cannot reach a majority. The call
 * had no effect, and is safe to retry.
 */
public final class NoQuorumException extends FaultToleranceException {
    private static final long serialVersionUID = 1;

    /**
     * Creates the exception.
     *
     * @param message names the call and the participating members, and suggests a remedy
     * @param cause the cause, or null
     */
    public NoQuorumException(String message, @Nullable Throwable cause) {
        super("Replicated", message, cause);
    }
}
