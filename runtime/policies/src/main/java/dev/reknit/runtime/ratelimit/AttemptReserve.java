package dev.reknit.runtime.ratelimit;

import dev.reknit.runtime.Run;
import dev.reknit.runtime.internal.RetryLinks;
import dev.reknit.runtime.scope.CallScope;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ToLongFunction;

/**
 * The part of a {@code callTimeout} that the wait for a permit leaves to the attempt. Without it, all attempts of an
 * overload begin too late. It also rejects calls whose attempts would be quick enough, so it is <i>enforced</i> only
 * after an attempt that began within it has timed out, and until no call was rejected for one {@code callTimeout}.
 * There is one for each method, and each key of the limit has its own enforcement. Thread-safe.
 */
final class AttemptReserve {
    private final ToLongFunction<Run> nanosBefore;
    private final ToLongFunction<Run> callNanosLeft;
    private final long callNanos;
    private final CallScope scope;

    /** When the enforcement was last begun or renewed, by the hash of the key, which retains no object. */
    private final Map<Integer, Long> enforcedAt = new ConcurrentHashMap<>();

    @SuppressWarnings("unchecked") // The names of the options determine their types.
    AttemptReserve(Map<String, Object> options, CallScope scope) {
        this.scope = scope;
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
        return before == Long.MAX_VALUE || isEnforced(run, now) ? before : callNanosLeft.applyAsLong(run);
    }

    void enforce(Run run, long now) {
        enforcedAt.values().removeIf(since -> now - since >= callNanos);
        enforcedAt.put(keyHash(run), now);
    }

    void noteRejection(Run run, long now) {
        if (isEnforced(run, now)) {
            enforcedAt.put(keyHash(run), now);
        }
    }

    private boolean isEnforced(Run run, long now) {
        Long since = enforcedAt.isEmpty() ? null : enforcedAt.get(keyHash(run));
        return since != null && now - since < callNanos;
    }

    private int keyHash(Run run) {
        return scope.isKeyed() ? scope.key(run.self(), run.key()).hashCode() : 0;
    }
}
