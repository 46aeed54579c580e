package dev.reknit.runtime.circuitbreaker;

import dev.reknit.runtime.Admission;
import org.jspecify.annotations.Nullable;

/**
 * The admission of a method with a breaker for each object or key. The breaker is looked up again on exit. If it was
 * evicted meanwhile, its successor ignores the unknown ticket.
 */
record KeyedBreakerAdmission(BreakerPolicy policy) implements Admission {
    @Override
    public long enter(@Nullable Object self, @Nullable Object key) {
        return policy.enterFirst(policy.breaker(self, key));
    }

    @Override
    public boolean leave(long ticket, @Nullable Object self, @Nullable Object key) {
        policy.succeeded(policy.breaker(self, key), ticket);
        return true;
    }
}
