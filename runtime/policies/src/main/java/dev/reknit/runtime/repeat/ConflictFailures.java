package dev.reknit.runtime.repeat;

import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;

/**
 * Records the exceptions of calls whose rollback has kept changes. Unlike an {@link AttemptMark}, an exception also
 * reaches an enclosing call from a thread of the application. Thread-safe.
 */
public final class ConflictFailures {
    /** The number of each exception's latest conflict, since a later call may throw the same object. */
    private static final Map<Throwable, Long> NUMBERS = Collections.synchronizedMap(new WeakHashMap<>());

    private ConflictFailures() {}

    /** Records the failure of the conflict with a {@linkplain AttemptMark#countConflict number}. */
    public static void add(Throwable failure, long number) {
        NUMBERS.merge(failure, number, Math::max);
    }

    static boolean hasAnyAfter(long number, Set<Throwable> failures) {
        return failures.stream().anyMatch(each -> NUMBERS.getOrDefault(each, number) > number);
    }
}
