package dev.reknit;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when a {@link Locked} method could not acquire its lock and was not called, or when a running method lost its
 * lock or its {@link LeaderOnly} leadership. The message says which case occurred.
 */
public final class LockedException extends FaultToleranceException {
    private static final long serialVersionUID = 1;

    /**
     * Creates the exception.
     *
     * @param policy the simple name of the annotation
     * @param message names the method, the lock and its holder, and suggests a remedy
     * @param cause the exception of the method or of the lock store, or null
     */
    public LockedException(String policy, String message, @Nullable Throwable cause) {
        super(policy, message, cause);
    }
}
