package dev.reknit.runtime.repeat;

import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The recent failures of non-idempotent calls that may have been executed. They reach an enclosing call even from the
 * application's own threads, which have no {@link AttemptMark} of it. Thread-safe.
 */
public final class DoubtfulFailures {
    /** Long enough for a failure to reach the enclosing calls. It expires because some programs reuse exceptions. */
    private static final long LIFETIME_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final Map<Throwable, Doubt> DOUBTS = Collections.synchronizedMap(new WeakHashMap<>());

    private static volatile boolean any;

    /** @param inner the doubt of a call further in that had the same failure */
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
     * @param recognized whether a classifier of the call has judged it; if not, that of an enclosing call may
     */
    public static void add(Throwable failure, boolean recognized, CallMarks marks) {
        // One without a stack trace may be a singleton, as in Netty, that unrelated calls throw too.
        if (failure.getStackTrace().length > 0) {
            DOUBTS.compute(failure, (same, before) -> {
                boolean nested = before != null && before.isRecent() && marks.executed() != null;
                boolean judged = recognized || (before != null && before.recognized);
                return new Doubt(System.nanoTime(), judged, marks, nested && !judged ? before : null);
            });
            any = true;
        }
    }

    /** Returns whether there has never been such a failure. */
    public static boolean isEmpty() {
        return !any;
    }

    /** Returns whether a failure is in doubt. If the test resolves the doubt, the call's marks are retracted. */
    public static boolean isInDoubt(Throwable failure, Predicate<Throwable> showsNotExecuted) {
        Doubt doubt = DOUBTS.get(failure);
        if (doubt == null || !doubt.isRecent()) {
            return false;
        }
        if (doubt.recognized || !showsNotExecuted.test(failure)) {
            return true;
        }
        for (Doubt each = doubt; each != null; each = each.inner) {
            each.marks.retract();
        }
        return false;
    }
}
