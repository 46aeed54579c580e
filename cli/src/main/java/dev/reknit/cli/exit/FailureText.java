package dev.reknit.cli.exit;

import dev.reknit.runtime.durable.check.BuildException;
import dev.reknit.runtime.encoding.StateReadException;
import dev.reknit.runtime.internal.LocationException;
import dev.reknit.runtime.store.StoreException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.UndeclaredThrowableException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.util.Objects;
import java.util.stream.Stream;
import javax.management.AttributeNotFoundException;
import javax.management.ReflectionException;
import org.jspecify.annotations.Nullable;

/** Turns the exception of a command into a message for the operator. */
public final class FailureText {
    public static final String NO_MEMORY =
            "Out of memory. Run the command again with a larger heap, such as JAVA_OPTS=-Xmx4g, or java -Xmx4g -jar.";

    /** Ends the search in a cycle of causes. */
    private static final int MAX_CAUSES = 16;

    private FailureText() {}

    /**
     * Returns the message.
     *
     * @param writes whether the command needs to write
     */
    public static String of(Exception failure, boolean writes) {
        if (isOutOfMemory(failure)) {
            return NO_MEMORY;
        }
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
                || failure instanceof BuildException
                || failure instanceof LocationException
                || failure instanceof CannotException) {
            return String.valueOf(failure.getMessage());
        }
        if (failure instanceof UndeclaredThrowableException && lacksMember(failure.getCause())) {
            return "The application runs another release of Reknit, which lacks this action. Use the reknit command"
                    + " of that release.";
        }
        if (failure instanceof NoSuchFileException gone) {
            return gone.getFile() + " disappeared while it was being read. Try again.";
        }
        return failure instanceof IOException ? "Cannot read it: " + failure.getMessage() + "." : ofUnexpected(failure);
    }

    /** Returns whether the proxy of a bean has failed because the bean has no such operation or attribute. */
    private static boolean lacksMember(@Nullable Throwable failure) {
        return failure instanceof ReflectionException || failure instanceof AttributeNotFoundException;
    }

    /** Returns the message for a failure that no command expects, such as an {@link Error}. */
    public static String ofUnexpected(Throwable failure) {
        return isOutOfMemory(failure) ? NO_MEMORY : "Internal error; run with --verbose for details: " + failure;
    }

    /** Returns whether the heap was exhausted. A database driver or the writer of a store wraps that error. */
    public static boolean isOutOfMemory(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(MAX_CAUSES)
                .anyMatch(OutOfMemoryError.class::isInstance);
    }
}
