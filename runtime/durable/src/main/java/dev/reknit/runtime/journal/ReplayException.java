package dev.reknit.runtime.journal;

import org.jspecify.annotations.Nullable;

/**
 * Thrown if a journal entry cannot be replayed. Recovery wraps it in an exception that names the object.
 *
 * @hidden Internal; not part of the API.
 */
public final class ReplayException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final String reason;

    public ReplayException(long position, String method, String reason, @Nullable Throwable cause) {
        super((position == 0 ? "" : "at position " + position + " of the journal, ") + method + ": " + reason, cause);
        this.reason = reason;
    }

    /** Returns the message without the position and the method. */
    public String reason() {
        return reason;
    }
}
