package dev.reknit.workflow;

import org.jspecify.annotations.Nullable;

/**
 * Stands for a recorded exception that cannot be restored: the outcome of a failed run whose exception class is gone, or
 * an exception that an earlier release recorded without its class.
 */
public final class StepFailedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final String exceptionClass;

    /** Creates the exception from the class name, message and cause of the original. */
    public StepFailedException(String exceptionClass, @Nullable String message, @Nullable Throwable cause) {
        super(exceptionClass + ": " + message, cause);
        this.exceptionClass = exceptionClass;
    }

    /** Creates the exception with a message that also says why the state of the original cannot be recorded. */
    public StepFailedException(
            String exceptionClass, @Nullable String message, String problem, @Nullable Throwable cause) {
        this(exceptionClass, message + " [its state cannot be recorded: " + problem + "]", cause);
    }

    /** Returns the class name of the original exception. */
    public String exceptionClass() {
        return exceptionClass;
    }
}
