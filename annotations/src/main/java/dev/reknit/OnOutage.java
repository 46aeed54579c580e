package dev.reknit;

/** The behaviour of a {@linkplain RateLimit#shared() shared rate limit} while its back end fails or does not answer. */
public enum OnOutage {
    /** Each process applies the whole limit by itself. Together, n processes admit up to n times the limit. */
    LOCAL,

    /** Every call is rejected with a {@link RateLimitException}, so the limit is never exceeded. */
    REJECT,

    /** Every call is admitted. */
    ALLOW
}
