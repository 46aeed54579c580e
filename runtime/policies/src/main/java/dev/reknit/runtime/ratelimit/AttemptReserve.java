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
 * after an attempt that began within it has timed out, and until no call was rejected or late for one
 * {@code callTimeout}.
 *
 * <p>Its size follows the measured duration of attempts, since a larger reserve would reject calls without need, and so
 * keep itself enforced. An attempt that times out although it had that time is a lost request, and no overload.
 *
 * <p>There is one for each method, and each key of the limit has its own enforcement. Thread-safe.
 */
final class AttemptReserve {
    private final ToLongFunction<Run> nanosBefore;
    private final ToLongFunction<Run> callNanosLeft;
    private final long callNanos;
    private final CallScope scope;

    /** When the enforcement was last begun or renewed, by the hash of the key, which retains no object. */
    private final Map<Integer, Long> enforcedAt = new ConcurrentHashMap<>();

    /** The time that an attempt is expected to need; 0 before the first outcome. A race only loses one measurement. */
    private volatile long neededNanos;

    @SuppressWarnings("unchecked") // The names of the options determine their types.
    AttemptReserve(Map<String, Object> options, CallScope scope) {
        this.scope = scope;
        nanosBefore = (ToLongFunction<Run>) Objects.requireNonNull(options.get(RetryLinks.PERMIT_WAIT_NANOS));
        callNanosLeft = (ToLongFunction<Run>) Objects.requireNonNull(options.get(RetryLinks.CALL_NANOS_LEFT));
        callNanos = (Long) Objects.requireNonNull(options.get(RetryLinks.CALL_NANOS));
    }

    /** Returns the time until the largest reserve begins; {@code Long.MAX_VALUE} if its wait is not limited. */
    long nanosBefore(Run run) {
        return nanosBefore.applyAsLong(run);
    }

    /** Returns how long a call may wait for its permit. */
    long waitLimitNanos(Run run, long now) {
        long before = nanosBefore(run);
        if (before == Long.MAX_VALUE) {
            return before;
        }
        long left = callNanosLeft.applyAsLong(run);
        return isEnforced(run, now) ? Math.max(before, left - neededNanos - neededNanos / 2) : left;
    }

    /** Follows a slower answer at once, and faster ones gradually. */
    void noteAnswer(long nanos) {
        long needed = neededNanos;
        neededNanos = Math.max(Math.max(1, nanos), needed - needed / 8);
    }

    /**
     * Records that a late attempt has timed out after the given time. The expectation doubles in any case, because the
     * callee may have become slower.
     */
    void noteTimeout(Run run, long nanos, long now) {
        long needed = neededNanos;
        neededNanos = needed == 0 ? callNanos : Math.max(callNanos / 64, 2 * Math.min(needed, callNanos / 2));
        if (needed == 0 || nanos < needed) {
            enforce(run, now);
        }
    }

    private void enforce(Run run, long now) {
        enforcedAt.values().removeIf(since -> now - since >= callNanos);
        enforcedAt.put(keyHash(run), now);
    }

    /** Renews the enforcement, if there is one, because a call was rejected or got its permit late. */
    void noteBacklog(Run run, long now) {
        if (isEnforced(run, now)) {
            enforcedAt.put(keyHash(run), now);
        }
    }

    private boolean isEnforced(Run run, long now) {
        Long since = enforcedAt.isEmpty() ? null : enforcedAt.get(keyHash(run));
        return since != null && now - since < callNanos;
    }

    private int keyHash(Run run) {
        return scope.isKeyed() ? scope.key(run.self(), scope.argumentOf(run)).hashCode() : 0;
    }
}
