package dev.reknit.runtime.ratelimit;

import dev.reknit.runtime.Run;
import dev.reknit.runtime.internal.RetryLinks;
import java.util.Map;
import java.util.Objects;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The part of a {@code callTimeout} that the wait for a permit leaves to the attempt. Without it, all attempts of an
 * overload begin too late. It also rejects calls whose attempts would be quick enough, so it is <i>enforced</i> only
 * after an attempt that began within it has timed out, and until no call was rejected for one {@code callTimeout}.
 * There is one for each method. Thread-safe.
 */
final class AttemptReserve {
    private final ToLongFunction<Run> nanosBefore;
    private final ToLongFunction<Run> callNanosLeft;
    private final long callNanos;

    /** When the enforcement was last begun or renewed; null if never. */
    private volatile @Nullable Long enforcedAt;

    @SuppressWarnings("unchecked") // The names of the options determine their types.
    AttemptReserve(Map<String, Object> options) {
        nanosBefore = (ToLongFunction<Run>) Objects.requireNonNull(options.get(RetryLinks.PERMIT_WAIT_NANOS));
        callNanosLeft = (ToLongFunction<Run>) Objects.requireNonNull(options.get(RetryLinks.CALL_NANOS_LEFT));
        callNanos = (Long) Objects.requireNonNull(options.get(RetryLinks.CALL_NANOS));
    }

    /** Returns the time until the reserve of a call begins; {@code Long.MAX_VALUE} if its wait is not limited. */
    long nanosBefore(Run run) {
        return nanosBefore.applyAsLong(run);
    }

    /** Returns how long a call may wait for its permit. */
    long waitLimitNanos(Run run, long now) {
        long before = nanosBefore(run);
        return before == Long.MAX_VALUE || isEnforced(now) ? before : callNanosLeft.applyAsLong(run);
    }

    void enforce(long now) {
        enforcedAt = now;
    }

    void noteRejection(long now) {
        if (isEnforced(now)) {
            enforce(now);
        }
    }

    private boolean isEnforced(long now) {
        Long since = enforcedAt;
        return since != null && now - since < callNanos;
    }
}
