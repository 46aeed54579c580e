package dev.reknit.runtime.internal;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Thrown to the caller of a method whose policies cannot be set up. It is no failure of an attempt, so no retry,
 * alternate or fallback handles it. The next call tries the set-up again.
 */
public class SetupException extends IllegalStateException {
    private static final long serialVersionUID = 1;

    private static final Set<String> WOVEN_WHILE_RUNNING = ConcurrentHashMap.newKeySet();

    /** Creates the exception. The message names the method, the cause and the remedy. */
    public SetupException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }

    /** Returns the exception for a failed set-up. Throws instead after a transient error, or if a part is missing. */
    public static SetupException of(String member, Throwable failure) {
        TransientErrors.throwIfCauseOf(failure);
        IncompleteRuntimeException.throwIfCauseOf(failure);
        // Reflection cannot read one method of a class without loading the types of all.
        String remedy = failure instanceof NoClassDefFoundError
                ? "; add that class to the class path, or move the methods that name it to another class"
                : "";
        return new SetupException(
                member + " cannot run, since its policies cannot be set up: " + failure + remedy, failure);
    }

    /** Records that an agent has woven a class, given by its binary name, in a running program. */
    public static void tolerateIn(String className) {
        WOVEN_WHILE_RUNNING.add(className);
    }

    /** Returns whether the methods of a class have worked before an agent was attached, and so must not throw this. */
    public static boolean isToleratedIn(Class<?> type) {
        return WOVEN_WHILE_RUNNING.contains(type.getName());
    }
}
