package dev.reknit.runtime.ratelimit;

import dev.reknit.RateLimit;
import dev.reknit.RateLimitType;
import dev.reknit.runtime.Violation;
import dev.reknit.runtime.time.Nanos;

/**
 * The numbers of a {@link RateLimit}, checked.
 *
 * @param value permits per window
 * @param windowNanos the length of a window, 1 or more
 * @param minSpacingNanos between two calls; 0 for none
 */
record RateLimitSettings(int value, long windowNanos, long minSpacingNanos, RateLimitType type) {
    /**
     * Reads the settings from an annotation.
     *
     * @throws IllegalArgumentException if {@link RateLimitNumbers#violations()} finds a number out of range; the
     *     message lists all violations
     */
    static RateLimitSettings of(RateLimit limit) {
        Violation.refuseAny(RateLimitNumbers.of(limit).violations(), "RateLimit", "");
        Violation.refuseAny(
                RateLimitNumbers.of(limit).violations(limit.maxWait(), limit.maxKeys(), limit.shared(), limit.name()),
                "RateLimit",
                "");
        Violation.refuseAny(
                RateLimitNumbers.of(limit)
                        .violations(
                                limit.permits(), limit.permitsParameter(), limit.shared(), limit.pauseOnRetryAfter()),
                "RateLimit",
                "");
        return new RateLimitSettings(
                limit.value(),
                Nanos.of(limit.window(), limit.windowUnit()),
                Nanos.of(limit.minSpacing(), limit.minSpacingUnit()),
                limit.type());
    }

    /**
     * Returns a lower bound on how long a backlog of further calls takes after the next call. The arguments are the
     * number of those calls and the total number of permits that they need.
     */
    long backlogNanos(int calls, long ahead) {
        double byRate =
                type == RateLimitType.SMOOTH ? (double) ahead * permitNanos() : (double) (ahead / value) * windowNanos;
        return (long) Math.min(RateLimitNumbers.LONGEST_NANOS, Math.max(byRate, (double) calls * minSpacingNanos));
    }

    /** Returns the interval between evenly spaced permits, rounded up so that the rate is not exceeded. */
    long permitNanos() {
        return (windowNanos + value - 1) / value;
    }
}
