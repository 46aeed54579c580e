package dev.reknit;

/**
 * Thrown when a {@link Bulkhead} has no free permit, and its queue is full or the wait timed out; or when an attempt
 * that needs another thread gets none. The method was not called. {@link Retry} retries it like any other exception.
 */
public final class BulkheadException extends FaultToleranceException {
    private static final long serialVersionUID = 1;

    /**
     * Creates the exception.
     *
     * @param message the method, the numbers, and how to fix it
     */
    public BulkheadException(String message) {
        this(message, /* writableStackTrace= */ true);
    }

    /**
     * Creates the exception, with or without a stack trace.
     *
     * @param writableStackTrace false to omit the stack trace, as for most rejections of an overload
     */
    public BulkheadException(String message, boolean writableStackTrace) {
        super("Bulkhead", message, writableStackTrace);
    }
}
