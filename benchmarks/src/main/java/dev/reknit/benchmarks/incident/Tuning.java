package dev.reknit.benchmarks.incident;

import dev.reknit.benchmarks.incident.KeyedServer.NoSuchKey;
import dev.reknit.benchmarks.incident.KeyedServer.TooManyRequests;
import java.util.concurrent.TimeoutException;

/**
 * The settings of a tuned peer that depend on its use. Each form of {@code @Resilient} has a counterpart here.
 *
 * @param permits the size of the bulkhead
 * @param awaitsRecovery whether to retry after a {@code Retry-After}, and while the breaker is open
 */
record Tuning(int attempts, int permits, boolean awaitsRecovery) {
    static final long MAX_DELAY_MILLIS = 800;

    /** {@link Application} also limits the time of the whole call, which any {@code Retry-After} would exceed. */
    static final Tuning HANDLER = new Tuning(5, Integer.MAX_VALUE, false);

    /** The attempts take about two minutes. */
    static final Tuning BATCH = new Tuning(150, Integer.MAX_VALUE, true);

    /** Returns a bulkhead of four times a client's concurrent calls to a healthy server, which suits an overload. */
    static Tuning of(Incident.Traffic traffic) {
        long permits = 4 * traffic.serviceNanos() * traffic.rate() / traffic.clients() / EventLoop.SECOND;
        return new Tuning(5, (int) Math.max(1, permits), false);
    }

    boolean retries(Throwable failure) {
        if (failure instanceof TooManyRequests
                || failure instanceof dev.failsafe.CircuitBreakerOpenException
                || failure instanceof io.github.resilience4j.circuitbreaker.CallNotPermittedException) {
            return awaitsRecovery;
        }
        return !(failure instanceof NoSuchKey || failure instanceof TimeoutException);
    }
}
