package dev.reknit.runtime.retry;

import dev.reknit.Backoff;
import dev.reknit.Retry;
import dev.reknit.runtime.Violation;
import dev.reknit.runtime.time.Nanos;

/**
 * The numbers of a {@link Retry}, checked. Durations are capped at 292 years, which nanoseconds in a {@code long} can
 * hold.
 *
 * @param maxRetries extra attempts; -1 for no limit
 * @param delayNanos the first wait
 * @param maxDurationNanos how long after the start a retry may begin; 0 for no limit
 * @param jitterNanos the deviation to either side
 * @param maxDelayNanos the longest wait before jitter
 * @param jitterRatio the deviation as a share of the wait; 0 if {@code jitterNanos} applies
 */
record RetrySettings(
        int maxRetries,
        long delayNanos,
        long maxDurationNanos,
        long jitterNanos,
        Backoff backoff,
        double factor,
        long maxDelayNanos,
        double jitterRatio) {

    /**
     * Reads the settings from an annotation.
     *
     * @throws IllegalArgumentException if {@link RetryNumbers#violations()} finds a number out of range; the message
     *     lists all violations
     */
    static RetrySettings of(Retry retry) {
        return of(retry, false);
    }

    /** Validates an annotation. A step of a workflow may wait longer than the default {@code maxDuration}. */
    static RetrySettings of(Retry retry, boolean step) {
        Violation.refuseAny(RetryNumbers.of(retry).violations(step || retry.callTimeout() > 0), "Retry", "");
        Violation.refuseAny(RetryNumbers.jitterViolations(retry.jitterRatio()), "Retry", "");
        Violation.refuseAny(
                RetryNumbers.callTimeoutViolations(retry.callTimeout(), retry.awaitRecovery()), "Retry", "");
        boolean grows = retry.backoff() != Backoff.FIXED;
        return new RetrySettings(
                // Treat Integer.MAX_VALUE retries as unlimited, which they are in practice. Otherwise the number of
                // attempts would overflow.
                retry.maxRetries() == Integer.MAX_VALUE ? -1 : retry.maxRetries(),
                Nanos.of(retry.delay(), retry.delayUnit()),
                maxDurationNanos(retry),
                Nanos.of(retry.jitter(), retry.jitterDelayUnit()),
                retry.backoff(),
                retry.factor(),
                grows ? Nanos.of(retry.maxDelay(), retry.delayUnit()) : Long.MAX_VALUE,
                retry.jitterRatio());
    }

    /** Returns the shorter of the two limits. A {@code callTimeout} replaces the default {@code maxDuration}. */
    private static long maxDurationNanos(Retry retry) {
        long retries = Nanos.of(retry.maxDuration(), retry.durationUnit());
        long call = Nanos.of(retry.callTimeout(), retry.callTimeoutUnit());
        if (call == 0) {
            return retries;
        }
        return retries == 0 || retries == RetryPolicy.DEFAULT_MAX_DURATION_NANOS ? call : Math.min(retries, call);
    }
}
