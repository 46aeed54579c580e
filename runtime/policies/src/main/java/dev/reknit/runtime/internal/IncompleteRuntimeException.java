package dev.reknit.runtime.internal;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Thrown to the caller of a guarded method when a class that its policies need is missing from the runtime. */
public final class IncompleteRuntimeException extends SetupException {
    private static final long serialVersionUID = 1;

    private static final String RUNTIME =
            IncompleteRuntimeException.class.getPackageName().replaceFirst("[^.]*$", "");
    private static final String CAFFEINE = "com.github.benmanes.caffeine.cache";
    private static final String UNINITIALIZED = "Could not initialize class ";
    private static final int MAX_CAUSES = 10;

    /**
     * Finds the name of the missing class in a message. Text is matched because the JVM keeps only the text of a class
     * initializer's failure.
     */
    private static final Pattern MISSING = Pattern.compile("(?:NoClassDefFoundError|ClassNotFoundException): (\\S+)");

    /** Creates the exception. The message names the missing part and the remedy. */
    public IncompleteRuntimeException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }

    /** Returns an exception for a missing class, given by its binary name. */
    public static IllegalStateException missing(String name, Throwable cause) {
        return new IncompleteRuntimeException(
                "The Reknit runtime is incomplete: " + name + " is missing. Put reknit-runtime and its dependencies on"
                        + " the class path. If a tool shrinks the jar, have it keep " + RUNTIME + "** and " + CAFFEINE
                        + ".**",
                cause);
    }

    /** Throws if a failure was caused by a missing class of the runtime or of its cache library. */
    public static void throwIfCauseOf(Throwable failure) {
        Throwable cause = failure;
        for (int i = 0; cause != null && i < MAX_CAUSES; i++, cause = cause.getCause()) {
            if (cause instanceof IncompleteRuntimeException incomplete) {
                throw incomplete;
            }
            Matcher found = MISSING.matcher(cause.toString());
            String name = found.find() ? found.group(1).replace('/', '.') : "";
            if (name.startsWith(RUNTIME) || name.startsWith(CAFFEINE)) {
                throw missing(name, failure);
            }
        }
        String text = failure instanceof NoClassDefFoundError ? String.valueOf(failure.getMessage()) : "";
        if (text.startsWith(UNINITIALIZED + RUNTIME) || text.startsWith(UNINITIALIZED + CAFFEINE)) {
            throw new IncompleteRuntimeException(
                    text + ". The JVM never runs a failed initializer again. Fix the cause, and restart the process",
                    failure);
        }
    }
}
