package dev.reknit;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when part of an object's state cannot be captured for rollback, or cannot be saved. The message names the
 * field path.
 *
 * <ul>
 *   <li>If the state cannot be captured, or an argument cannot be journaled, the method was not run. Only outermost
 *       calls throw for a failed capture; for objects that a running call reaches later, see
 *       {@link StateRestoreException}.
 *   <li>If the commit of a call finds a value that cannot be saved, the method <em>was run</em>, and its changes of the
 *       state were rolled back. Its other effects, such as a request to a server, remain, and a retry repeats them.
 *   <li>If a checkpoint finds such a value, it is not written, and the state in memory is unchanged.
 * </ul>
 */
public final class StateCaptureException extends FaultToleranceException {
    private static final long serialVersionUID = 1;

    /**
     * Creates the exception.
     *
     * @param message the field path, what was found there, and how to fix it
     * @param cause the cause, or null
     */
    public StateCaptureException(String message, @Nullable Throwable cause) {
        super("Checkpointed", message, cause);
    }
}
