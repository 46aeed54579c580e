package dev.reknit.runtime;

import dev.reknit.runtime.repeat.CallMarks;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Records what a failure shows about the calls around the one that has failed. If a rejected call is declared as
 * non-idempotent, it counts as the single request that {@code connectsOnce} declares for them. Any other rejection is
 * <i>inconclusive</i>: it may follow their own request, as that of an audit follows a payment.
 *
 * <p>The records belong to the exception, so that they reach enclosing calls on any thread. Thread-safe.
 */
final class NestedRejections {
    /** The rejections that have ended a call with {@code @Idempotent(false)} before it had any effect. */
    private static final Set<Throwable> CONCLUSIVE =
            Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    /** The outermost guarded call that each failure has ended, if a pool may still fail over after that call. */
    private static final Map<Throwable, EndedCall> ENDED = Collections.synchronizedMap(new WeakHashMap<>());

    /**
     * A call that a failure has ended.
     *
     * @param unproven the marks of a non-idempotent call that may have been executed; null if the call had no effect
     */
    record EndedCall(Method method, @Nullable CallMarks unproven) {}

    private NestedRejections() {}

    /** Records that a failure has ended a call with {@code @Idempotent(false)} before it had any effect. */
    static void addConclusive(Throwable failure) {
        CONCLUSIVE.addAll(rejectionsIn(failure));
    }

    /** Returns whether a failure is caused by an inconclusive rejection. */
    static boolean isInconclusive(Throwable failure) {
        return !CONCLUSIVE.containsAll(rejectionsIn(failure));
    }

    /** Records the call that a failure has ended. Null only removes the record of an inner call. */
    static void setEndedCall(Throwable failure, @Nullable EndedCall call) {
        if (call == null) {
            ENDED.remove(failure);
        } else {
            ENDED.put(failure, call);
        }
    }

    /** Returns the call that {@link #setEndedCall} has recorded for a failure; null for none. */
    static @Nullable EndedCall endedCall(Throwable failure) {
        return ENDED.get(failure);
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
