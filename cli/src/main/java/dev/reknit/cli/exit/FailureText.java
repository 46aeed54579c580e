package dev.reknit.cli.exit;

import dev.reknit.runtime.encoding.StateReadException;
import dev.reknit.runtime.internal.LocationException;
import dev.reknit.runtime.store.StoreException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.util.Objects;

/** Turns the exception of a command into a message for the operator. */
public final class FailureText {
    private FailureText() {}

    /**
     * Returns the message.
     *
     * @param writes whether the command needs to write
     */
    public static String of(Exception failure, boolean writes) {
        if (failure instanceof UncheckedIOException unchecked) {
            return of(Objects.requireNonNull(unchecked.getCause()), writes);
        }
        Throwable cause =
                failure instanceof StoreException && failure.getCause() != null ? failure.getCause() : failure;
        if (cause instanceof AccessDeniedException denied && !writes) {
            return "Cannot read " + denied.getFile() + ": permission denied. Give user "
                    + System.getProperty("user.name") + " read access to it.";
        }
        if (failure instanceof StoreException
                || failure instanceof StateReadException
                || failure instanceof LocationException
                || failure instanceof CannotException) {
            return String.valueOf(failure.getMessage());
        }
        if (failure instanceof NoSuchFileException gone) {
            return gone.getFile() + " disappeared while it was being read. Try again.";
        }
        return failure instanceof IOException
                ? "Cannot read it: " + failure.getMessage() + "."
                : "Internal error; run with --verbose for details: " + failure;
    }
}
