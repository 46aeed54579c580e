package dev.reknit.runtime;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Records what a rejection shows about the calls around the rejected one, for {@code awaitRecovery}. If the rejected
 * call is declared as non-idempotent, it counts as the request to which they delegate. Any other rejection is
 * <i>inconclusive</i>: it may follow their own request, as that of an audit follows a payment.
 *
 * <p>The records belong to the exception, so that they reach enclosing calls on any thread. Thread-safe.
 */
final class NestedRejections {
    /** The rejections that have kept a call with {@code @Idempotent(false)} from starting. */
    private static final Set<Throwable> CONCLUSIVE =
            Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    /** The name of the non-idempotent method whose body an inconclusive rejection has ended. */
    private static final Map<Throwable, String> ENDED_METHODS = Collections.synchronizedMap(new WeakHashMap<>());

    private NestedRejections() {}

    /** Records that a failure has kept a call with {@code @Idempotent(false)} from starting. */
    static void addConclusive(Throwable failure) {
        CONCLUSIVE.addAll(rejectionsIn(failure));
    }

    /** Returns whether a failure is caused by an inconclusive rejection. */
    static boolean isInconclusive(Throwable failure) {
        return !CONCLUSIVE.containsAll(rejectionsIn(failure));
    }

    /** Records that an inconclusive failure has ended the body of a non-idempotent method. */
    static void addEndedMethod(Throwable failure, String method) {
        rejectionsIn(failure).forEach(each -> ENDED_METHODS.put(each, method));
    }

    /** Returns the name that {@link #addEndedMethod} has recorded for a failure or its causes; null for none. */
    static @Nullable String endedMethod(Throwable failure) {
        return rejectionsIn(failure).stream()
                .map(ENDED_METHODS::get)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    /** Returns the rejections among the causes of a failure, and among the failures of a pool's members. */
    private static List<Throwable> rejectionsIn(Throwable failure) {
        List<Throwable> found = new ArrayList<>();
        for (Throwable each : Causes.of(failure)) {
            if (FailureMatcher.isRejection(each)) {
                found.add(each);
            }
            Causes.members(each).forEach(member -> found.addAll(rejectionsIn(member)));
        }
        return found;
    }
}
