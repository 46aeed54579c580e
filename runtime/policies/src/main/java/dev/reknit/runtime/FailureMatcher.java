package dev.reknit.runtime;

import dev.reknit.BulkheadException;
import dev.reknit.CircuitBreakerOpenException;
import dev.reknit.FaultToleranceException;
import dev.reknit.RateLimitException;
import java.util.List;
import java.util.function.Predicate;

/**
 * Selects the failures that a policy handles, by a list of included and a list of excluded types. Immutable.
 *
 * @hidden Internal; not part of the API.
 */
public final class FailureMatcher {
    private static final int LONGEST_CHAIN = 20;

    private final List<Class<? extends Throwable>> on;
    private final List<Class<? extends Throwable>> except;

    /**
     * Creates a matcher.
     *
     * @param on the included types, with their subclasses
     * @param except the excluded types, with their subclasses; they take precedence
     */
    public FailureMatcher(Class<? extends Throwable>[] on, Class<? extends Throwable>[] except) {
        this(List.of(on), List.of(except));
    }

    /** As the other constructor, for lists. */
    public FailureMatcher(List<Class<? extends Throwable>> on, List<Class<? extends Throwable>> except) {
        this.on = List.copyOf(on);
        this.except = List.copyOf(except);
    }

    /** Returns a matcher that every failure matches. */
    public static FailureMatcher any() {
        return new FailureMatcher(List.of(Throwable.class), List.of());
    }

    /** Returns whether a failure matches. */
    public boolean matches(Throwable failure) {
        return isAny(on, failure) && !isAny(except, failure);
    }

    boolean excludes(Throwable failure) {
        return isAny(except, failure);
    }

    /** Returns whether a failure or one of its causes is of the given type. */
    public static boolean isCausedBy(Throwable failure, Class<? extends Throwable> kind) {
        Throwable cause = failure;
        for (int i = 0; cause != null && i < LONGEST_CHAIN; i++) {
            if (kind.isInstance(cause)) {
                return true;
            }
            cause = cause.getCause();
        }
        return false;
    }

    /**
     * Returns whether a failure or one of its causes was thrown by a policy. Checking this first avoids loading each
     * policy's exception class for other failures.
     */
    public static boolean isCausedByPolicy(Throwable failure) {
        return isCausedBy(failure, FaultToleranceException.class);
    }

    /** Returns whether an exception, regardless of its causes, is a rejection by a rate limit, bulkhead or breaker. */
    public static boolean isRejection(Throwable failure) {
        return failure instanceof RateLimitException
                || failure instanceof BulkheadException
                || failure instanceof CircuitBreakerOpenException;
    }

    /** Returns whether a failure, or one of its causes, passes a test. */
    public static boolean hasCause(Throwable failure, Predicate<Throwable> test) {
        Throwable cause = failure;
        for (int i = 0; cause != null && i < LONGEST_CHAIN; i++) { // Causes may form a cycle.
            if (test.test(cause)) {
                return true;
            }
            cause = cause.getCause();
        }
        return false;
    }

    /** Returns whether exactly this class is among the included types. */
    public boolean lists(Class<? extends Throwable> type) {
        return on.contains(type);
    }

    private static boolean isAny(List<Class<? extends Throwable>> types, Throwable failure) {
        for (int i = 0; i < types.size(); i++) {
            if (types.get(i).isInstance(failure)) {
                return true;
            }
        }
        return false;
    }
}
