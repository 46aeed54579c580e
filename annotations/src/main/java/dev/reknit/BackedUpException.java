package dev.reknit;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when the files of a {@link BackedUp} method cannot be backed up; the method is not called. As a suppressed
 * exception of the method's own failure, it reports that the files could not be restored.
 */
public final class BackedUpException extends FaultToleranceException {
    private static final long serialVersionUID = 1;

    /**
     * Creates the exception.
     *
     * @param message the method, the files, and what to do
     * @param cause the file system's exception, or null
     */
    public BackedUpException(String message, @Nullable Throwable cause) {
        super("BackedUp", message, cause);
    }
}
