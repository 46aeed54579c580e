package dev.reknit;

import org.jspecify.annotations.Nullable;

/**
 * A call got no answer in time, and may or may not take effect. {@link Retry} does not repeat it, since it could then
 * take effect twice. A {@link Journaled} call on a {@link Replicated} object throws it. For an {@link Atomic} call whose
 * database did not answer the commit, it is among the causes of the exception.
 */
public final class OutcomeUnknownException extends FaultToleranceException {
    private static final long serialVersionUID = 1;

    /**
     * Creates the exception.
     *
     * @param message the call, and what kept it from being answered
     * @param cause what was thrown on the way, or null
     */
    public OutcomeUnknownException(String message, @Nullable Throwable cause) {
        super("Replicated", message, cause);
    }

    /**
     * Creates the exception for another annotation than {@link Replicated}.
     *
     * @param policy the simple name of the annotation
     * @param message the call, and why it got no answer
     * @param cause the failure of the request, or null
     */
    public OutcomeUnknownException(String policy, String message, @Nullable Throwable cause) {
        super(policy, message, cause);
    }
}
