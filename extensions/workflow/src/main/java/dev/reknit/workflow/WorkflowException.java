package dev.reknit.workflow;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when a run has no outcome for its caller, because the run is blocked or cancelled, or continues without the
 * caller.
 */
public final class WorkflowException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** Creates the exception. The message names the run and the remedy. */
    public WorkflowException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
