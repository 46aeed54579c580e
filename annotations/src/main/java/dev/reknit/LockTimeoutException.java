package dev.reknit;

/**
 * Thrown when an {@link Atomic} method times out waiting for an object's lock, or another call times out waiting for an
 * object that an atomic method holds. The method is rolled back when the exception leaves it. The message names the
 * object, method and thread.
 */
public final class LockTimeoutException extends FaultToleranceException {
    private static final long serialVersionUID = 1;

    /**
     * Creates the exception.
     *
     * @param message names the waiting call and the lock holder, and suggests a remedy
     */
    public LockTimeoutException(String message) {
        super("Atomic", message, null);
    }
}
