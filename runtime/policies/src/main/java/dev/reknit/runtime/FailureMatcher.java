package dev.reknit.runtime;

import dev.reknit.FaultToleranceException;
import java.util.List;
import java.util.function.Predicate;

/**
 * Which failures a policy is for: those of one list, unless they are of another. Immutable.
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
     * @param on what matches, with subclasses
     * @param except what does not, with subclasses; wins
     */
    public FailureMatcher(Class<? extends Throwable>[] on, Class<? extends Throwable>[] except) {
        this.on = List.of(on);
        this.except = List.of(except);
    }

    private FailureMatcher(List<Class<? extends Throwable>> on) {
        this.on = on;
        this.except = List.of();
    }

    /** One that every failure matches. */
    public static FailureMatcher any() {
        return new FailureMatcher(List.of(Throwable.class));
    }

    /** Whether a failure matches. */
    public boolean matches(Throwable failure) {
        return isAny(on, failure) && !isAny(except, failure);
    }

    boolean excludes(Throwable failure) {
        return isAny(except, failure);
    }

    /** Whether a failure is of a kind, or one of its causes is. */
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
     * Returns whether a failure or one of its causes was thrown by a policy. Asking this first spares other failures the
     * loading of each policy's exception.
     */
    public static boolean isCausedByPolicy(Throwable failure) {
        return isCausedBy(failure, FaultToleranceException.class);
    }

    /** Returns whether a failure, or one of its causes, passes a test. */
    public static boolean hasCause(Throwable failure, Predicate<Throwable> test) {
        Throwable cause = failure;
        for (int i = 0; cause != null && i < LONGEST_CHAIN; i++) { // causes may go round in a circle
            if (test.test(cause)) {
                return true;
            }
            cause = cause.getCause();
        }
        return false;
    }

    /** Whether the first list has this very class. */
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
