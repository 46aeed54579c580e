package dev.reknit;

import org.jspecify.annotations.Nullable;

/** Represents a result that {@link Redundant#accept()} rejected, or that {@link Classify} counts as failed. */
public final class ResultRejectedException extends FaultToleranceException {
    private static final long serialVersionUID = 1;

    private final transient @Nullable Object result;

    /**
     * Creates the exception.
     *
     * @param message what was rejected, and by which test
     * @param result the result that was rejected
     */
    public ResultRejectedException(String message, @Nullable Object result) {
        super("Redundant", message, null);
        this.result = result;
    }

    /** Returns the rejected result, or null if the result was null or this exception has been deserialized. */
    public @Nullable Object result() {
        return result;
    }
}
