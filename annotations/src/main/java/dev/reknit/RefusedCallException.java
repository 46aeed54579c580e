package dev.reknit;

/**
 * Thrown for a call that the structure of the program makes unsafe, such as an {@link Atomic} method called from one
 * that is only {@link Journaled}. The call had no effect, and the message gives the fix. {@link Retry} does not retry
 * it, since it would be rejected again.
 */
public final class RefusedCallException extends IllegalStateException {
    private static final long serialVersionUID = 1;

    /**
     * Creates the exception.
     *
     * @param message the rejected call, the reason, and the fix
     */
    public RefusedCallException(String message) {
        super(message);
    }
}
