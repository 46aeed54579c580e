package dev.reknit.runtime.journal;

import org.jspecify.annotations.Nullable;

/**
 * An entry cannot be replayed. Recovery wraps this in an exception that names the object.
 *
 * @hidden Internal; not part of the API.
 */
public final class ReplayException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public ReplayException(long position, String method, String reason, @Nullable Throwable cause) {
        super((position == 0 ? "" : "at position " + position + " of the journal, ") + method + ": " + reason, cause);
    }
}
