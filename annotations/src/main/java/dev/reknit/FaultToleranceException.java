package dev.reknit;

import org.jspecify.annotations.Nullable;

/**
 * The base class of the exceptions that policies throw. An application's exceptions are not wrapped in it: they reach
 * the caller unchanged.
 */
public abstract class FaultToleranceException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** The simple name of the annotation. */
    private final String policy;

    /**
     * Creates the exception.
     *
     * @param policy the simple name of the annotation, such as {@code Redundant}
     * @param message what happened, where, and how to fix it
     * @param cause the cause, or null
     */
    protected FaultToleranceException(String policy, String message, @Nullable Throwable cause) {
        super(message, cause);
        this.policy = policy;
    }

    /** Creates a rejection, which has no cause. */
    FaultToleranceException(String policy, String message, boolean writableStackTrace) {
        super(message, /* cause= */ null, /* enableSuppression= */ true, writableStackTrace);
        this.policy = policy;
    }

    /** The simple name of the annotation whose policy threw this, such as {@code Redundant}. */
    public final String policy() {
        return policy;
    }
}
