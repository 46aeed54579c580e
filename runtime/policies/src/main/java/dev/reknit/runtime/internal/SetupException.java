package dev.reknit.runtime.internal;

import org.jspecify.annotations.Nullable;

/**
 * Thrown to the caller of a method whose policies cannot be set up. It is no failure of an attempt, so no retry,
 * alternate or fallback handles it. The next call tries the set-up again.
 */
public class SetupException extends IllegalStateException {
    private static final long serialVersionUID = 1;

    /** Creates the exception. The message names the method, the cause and the remedy. */
    public SetupException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
