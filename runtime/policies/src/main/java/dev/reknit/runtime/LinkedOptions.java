package dev.reknit.runtime;

import dev.reknit.BreakerScope;
import dev.reknit.CircuitBreaker;
import dev.reknit.Retry;
import dev.reknit.runtime.internal.RetryLinks;
import dev.reknit.runtime.time.Nanos;
import java.lang.annotation.Annotation;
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
        if (policy.equals("Retry")) {
            linked.put(RetryLinks.CALLEE_HASH, new CalleeHash(effective));
        } else if (policy.equals("Timeout") && retry.callTimeout() > 0) {
            linked.put(RetryLinks.CALL_NANOS, Nanos.of(retry.callTimeout(), retry.callTimeoutUnit()));
            linked.put(RetryLinks.CALL_NANOS_LEFT, (ToLongFunction<Run>)
                    run -> run.layers().callNanosLeft());
        }
        return linked;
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
            if (known == BreakerScope.KEY) {
                return Objects.hashCode(key);
            }
            return known == BreakerScope.INSTANCE ? System.identityHashCode(self) : 0;
        }
    }
}
