package dev.reknit;

/**
 * Thrown when another call has changed a durable object that an {@link Atomic} call has read. The atomic call is rolled
 * back, because it may have decided by an outdated value. The message names the method and the object.
 *
 * <p>As after a deadlock, a repetition can succeed, so code that retries the superclass retries this exception too. If
 * the method's body had thrown, that exception is {@linkplain #getSuppressed suppressed}.
 */
public final class AtomicConflictException extends CheckpointDeadlockException {
    private static final long serialVersionUID = 1;

    /**
     * Creates the exception.
     *
     * @param message names the call and the object, and suggests a remedy
     */
    public AtomicConflictException(String message) {
        super("Atomic", message);
    }
}
