package dev.reknit.runtime.internal;

import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;

/**
 * The rejections with which a circuit breaker has ended an attempt that it had admitted itself. A part of that attempt
 * has run, so the rejection does not show that the call was not executed. This is recorded for the exception, because it
 * also holds for the enclosing calls and pools, on any thread. Thread-safe.
 */
public final class LateRejections {
    private static final Set<Throwable> ALL =
            Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    /** The rejections that have only kept a retry from starting. */
    private static final Set<Throwable> OF_RETRIES =
            Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    private static volatile boolean any;

    private LateRejections() {}

    /** Records a rejection, for as long as it is reachable. */
    public static void add(Throwable rejection) {
        ALL.add(rejection);
        any = true;
    }

    /** Returns whether a rejection has been recorded. */
    public static boolean contains(Throwable rejection) {
        return any && ALL.contains(rejection);
    }

    /**
     * Records that a rejection has kept the last attempt of a call from starting, and that no earlier attempt was
     * rejected halfway. Its suppressed exceptions then include the failures of these attempts.
     */
    public static void endsRetries(Throwable rejection) {
        OF_RETRIES.add(rejection);
    }

    /** Returns whether a rejection is late, but {@linkplain #endsRetries has only ended retries}. */
    public static boolean hasEndedRetries(Throwable rejection) {
        return contains(rejection) && OF_RETRIES.contains(rejection);
    }
}
