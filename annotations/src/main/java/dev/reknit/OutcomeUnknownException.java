package dev.reknit;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when a call got no answer in time, and may or may not take effect. {@link Retry} does not repeat the call,
 * since it could then take effect twice. A {@link Journaled} call on a {@link Replicated} object throws this exception
 * directly. If the database of an {@link Atomic} call did not answer the commit, this exception is among the causes of
 * the exception that is thrown.
 */
public final class OutcomeUnknownException extends FaultToleranceException {
    private static final long serialVersionUID = 1;

    /** See {@link #isRetrySafe}. */
    private final boolean retrySafe;

    /**
     * Creates the exception for a {@link Replicated} call, for which a retry {@linkplain #isRetrySafe is safe}.
     *
     * @param message the call, and why it got no answer
     * @param cause the cause, or null
     */
    public OutcomeUnknownException(String message, @Nullable Throwable cause) {
        this("Replicated", message, cause, true);
    }

    /**
     * Creates the exception for a call that another attempt could apply twice.
     *
     * @param policy the simple name of the annotation
     * @param message the call, and why it got no answer
     * @param cause the failure of the request, or null
     */
    public OutcomeUnknownException(String policy, String message, @Nullable Throwable cause) {
        this(policy, message, cause, false);
    }

    /**
     * Creates the exception.
     *
     * @param policy the simple name of the annotation
     * @param message the call, and why it got no answer
     * @param cause the failure of the request, or null
     * @param retrySafe see {@link #isRetrySafe}
     */
    public OutcomeUnknownException(String policy, String message, @Nullable Throwable cause, boolean retrySafe) {
        super(policy, message, cause);
        this.retrySafe = retrySafe;
    }

    /**
     * Returns whether the receiver deduplicates the attempts that {@link Retry} makes of the method that threw this
     * exception. Only in that case may the method's {@link Timeout} replace this exception and thereby cause another
     * attempt. A new call of the method is never deduplicated.
     */
    public boolean isRetrySafe() {
        return retrySafe;
    }
}
