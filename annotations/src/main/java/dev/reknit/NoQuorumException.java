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
     * @param message the call, the machines that take part, and what to do
     * @param cause the cause, or null
     */
    public NoQuorumException(String message, @Nullable Throwable cause) {
        super("Replicated", message, cause);
    }
}
