package dev.reknit.runtime.encoding.read;

import dev.reknit.runtime.encoding.StateReadException;
import java.time.DateTimeException;
import java.util.NoSuchElementException;
import java.util.function.Supplier;

/**
 * Runs a step of decoding that calls the application's constructors, comparators or collections. If they reject a
 * loaded value, converts their exception into a {@link StateReadException} with a remedy.
 */
public final class ApplicationCode {
    private ApplicationCode() {}

    /**
     * Runs the action.
     *
     * @throws StateReadException if it throws an exception that is typical of unexpected input
     */
    public static <T> T run(Supplier<T> action) {
        try {
            return action.get();
        } catch (ClassCastException
                | ArrayStoreException
                | NullPointerException
                | IllegalArgumentException
                | IllegalStateException
                | UnsupportedOperationException
                | IndexOutOfBoundsException
                | NegativeArraySizeException
                | NoSuchElementException
                | DateTimeException
                | StackOverflowError e) {
            throw new StateReadException("The saved state does not fit " + place(e) + ": " + e + ". " + remedy(e), e);
        }
    }

    /** Names the class whose code threw the exception. */
    private static String place(Throwable thrown) {
        StackTraceElement[] frames = thrown.getStackTrace();
        return frames.length == 0 ? "the current classes" : "the current class " + frames[0].getClassName();
    }

    private static String remedy(Throwable thrown) {
        return thrown instanceof ClassCastException
                ? "Give the field its old type again, or a common supertype, such as Map for HashMap and TreeMap."
                : "Change its code to accept the saved values, or go back to the version that wrote them.";
    }
}
