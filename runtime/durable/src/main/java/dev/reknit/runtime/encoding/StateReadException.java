package dev.reknit.runtime.encoding;

import dev.reknit.FaultToleranceException;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when saved state cannot be read, because its bytes are corrupt or do not match the current classes. The
 * message names the class and field, the value found, the allowed values, and the remedy. Objects that were being
 * restored may be partly filled.
 *
 * @hidden Internal; not part of the API.
 */
public final class StateReadException extends FaultToleranceException {
    private static final long serialVersionUID = 1;

    public StateReadException(String message) {
        this(message, null);
    }

    public StateReadException(String message, @Nullable Throwable cause) {
        super("Checkpointed", message, cause);
    }
}
