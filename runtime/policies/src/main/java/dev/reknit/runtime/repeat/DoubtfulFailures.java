package dev.reknit.runtime.repeat;

import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Records the recent exceptions of non-idempotent calls that may have been executed. An enclosing call can look up such
 * an exception even if it came from an application thread, which has no {@link AttemptMark} for that call. Thread-safe.
 */
public final class DoubtfulFailures {
    /**
     * How long an entry is valid: long enough for the exception to reach the enclosing calls. Entries expire because
     * some programs reuse exception objects.
     */
    private static final long LIFETIME_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final Map<Throwable, Doubt> DOUBTS = Collections.synchronizedMap(new WeakHashMap<>());

    private static volatile boolean any;

    /**
     * A failed call that may have been executed.
     *
     * @param inner the entry of a nested call that failed with the same exception
     */
    private record Doubt(
            long sinceNanos,
            boolean recognized,
            CallMarks marks,
            @Nullable Doubt inner) {
        boolean isRecent() {
            return System.nanoTime() - sinceNanos < LIFETIME_NANOS;
        }
    }

    private DoubtfulFailures() {}

    /**
     * Records the failure of a call.
     *
     * @param recognized whether a classifier of the call has classified the failure; if not, a classifier of an
     *     enclosing call may do so
     */
    public static void add(Throwable failure, boolean recognized, CallMarks marks) {
        // An exception without a stack trace may be a singleton, as in Netty, that unrelated calls throw too.
        if (failure.getStackTrace().length > 0) {
            DOUBTS.compute(failure, (same, before) -> {
                boolean nested = before != null && before.isRecent() && marks.executedInnerCall() != null;
                boolean judged = recognized || (before != null && before.recognized);
                return new Doubt(System.nanoTime(), judged, marks, nested && !judged ? before : null);
            });
            any = true;
        }
    }

    /** Returns true if no such failure has ever been recorded. */
    public static boolean isEmpty() {
        return !any;
    }

    /**
     * Returns whether the exception comes from a non-idempotent call that may have been executed. If no classifier has
     * recognized it and {@code showsNotExecuted} accepts it, retracts the marks of that call and returns false.
     */
    public static boolean isInDoubt(Throwable failure, Predicate<Throwable> showsNotExecuted) {
        Doubt doubt = DOUBTS.get(failure);
        if (doubt == null || !doubt.isRecent()) {
            return false;
        }
        if (doubt.recognized || !showsNotExecuted.test(failure)) {
            return true;
        }
        for (Doubt each = doubt; each != null; each = each.inner) {
            each.marks.unmarkEnclosing();
        }
        return false;
    }
}
