package dev.reknit.runtime;

import dev.reknit.BreakerScope;
import dev.reknit.CircuitBreaker;
import dev.reknit.RateLimitException;
import dev.reknit.Retry;
import dev.reknit.Timeout;
import dev.reknit.runtime.context.Contexts;
import dev.reknit.runtime.internal.RetryLinks;
import dev.reknit.runtime.time.Nanos;
import java.lang.annotation.Annotation;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.ToIntBiFunction;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Supplies the {@link RetryLinks} of a plan, since policies do not know each other. */
final class LinkedOptions {
    private LinkedOptions() {}

    /**
     * Returns the options of a policy together with its links.
     *
     * @param effective the annotations of the plan, which are complete only before its first call
     */
    static Map<String, Object> of(
            String policy, Map<String, Object> options, Retry retry, Map<String, Annotation> effective) {
        Map<String, Object> linked = new HashMap<>(options);
        FailureMatcher lists = new FailureMatcher(retry.retryOn(), retry.abortOn());
        if (policy.equals("Timeout")) {
            linked.put(RetryLinks.RETRY_LISTS, lists);
        }
        if (policy.equals("Retry")) {
            linked.put(RetryLinks.CALLEE_HASH, new CalleeHash(effective));
        } else if ((policy.equals("Timeout") || policy.equals("RateLimit")) && retry.callTimeout() > 0) {
            linked.put(RetryLinks.CALL_NANOS, Nanos.of(retry.callTimeout(), retry.callTimeoutUnit()));
            linked.put(RetryLinks.CALL_NANOS_LEFT, (ToLongFunction<Run>)
                    run -> run.layers().callNanosLeft());
        }
        if (policy.equals("RateLimit") && retry.callTimeout() > 0) {
            boolean retriesRejection = (retry.maxRetries() != 0 || retry.awaitRecovery())
                    && lists.matches(new RateLimitException("", Duration.ZERO));
            linked.put(
                    RetryLinks.PERMIT_WAIT_NANOS, (ToLongFunction<Run>) run -> permitWaitNanos(run, retriesRejection));
        }
        return linked;
    }

    /**
     * Returns how long a call with a {@code callTimeout} may wait for a permit in an overload. Every call waits that
     * long, so time is reserved for the attempt: its timeout, but at most half of what is left. A call that the reserve
     * rejects can still get the permit by its retry. Without such a retry, the reserve would fail calls that succeed.
     */
    private static long permitWaitNanos(Run run, boolean retriesRejection) {
        if (!run.layers().isWithinRetry() || !(run.plan().annotation("Timeout") instanceof Timeout timeout)) {
            return Long.MAX_VALUE;
        }
        long left = run.layers().callNanosLeft();
        if (retriesRejection && run.plan().awaitsPermits()) {
            long attemptNanos = timeout.value() == 0 ? left : Nanos.of(timeout.value(), timeout.unit());
            return left - Math.min(attemptNanos, left / 2);
        }
        return left;
    }

    /** Tells callees apart as the breaker does. A hash, unlike the key, keeps no object of the application alive. */
    private static final class CalleeHash implements ToIntBiFunction<@Nullable Object, @Nullable Object> {
        private final Map<String, Annotation> effective;

        /** Read on first use; a race only repeats that. */
        private @Nullable BreakerScope scope;

        CalleeHash(Map<String, Annotation> effective) {
            this.effective = effective;
        }

        @Override
        public int applyAsInt(@Nullable Object self, @Nullable Object key) {
            BreakerScope known = scope;
            if (known == null) {
                known = effective.get("CircuitBreaker") instanceof CircuitBreaker breaker
                        ? breaker.scope()
                        : BreakerScope.METHOD;
                scope = known;
            }
            if (known == BreakerScope.TENANT) {
                return Contexts.tenant().hashCode();
            }
            if (known == BreakerScope.KEY) {
                return Objects.hashCode(key);
            }
            return known == BreakerScope.INSTANCE ? System.identityHashCode(self) : 0;
        }
    }
}
