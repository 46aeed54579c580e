package dev.reknit.runtime.repeat;

import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.TimeUnit;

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

    /** The time at which each exception was recorded. */
    private static final Map<Throwable, Long> RECORDED = Collections.synchronizedMap(new WeakHashMap<>());

    private static volatile boolean any;

    private DoubtfulFailures() {}

    /** Records the failure of a call. */
    public static void add(Throwable failure) {
        // An exception without a stack trace may be a singleton, as in Netty, that unrelated calls throw too.
        if (failure.getStackTrace().length > 0) {
            RECORDED.put(failure, System.nanoTime());
            any = true;
        }
    }

    /** Removes the record of a failure. */
    public static void remove(Throwable failure) {
        RECORDED.remove(failure);
    }

    /** Returns true if no such failure has ever been recorded. */
    public static boolean isEmpty() {
        return !any;
    }

    /** Returns whether the exception comes from a non-idempotent call that may have been executed. */
    public static boolean contains(Throwable failure) {
        Long sinceNanos = RECORDED.get(failure);
        return sinceNanos != null && System.nanoTime() - sinceNanos < LIFETIME_NANOS;
    }
}
