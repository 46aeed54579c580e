package dev.reknit.runtime.circuitbreaker;

import dev.reknit.runtime.Admission;
import org.jspecify.annotations.Nullable;

/** The admission of a method whose calls share one breaker. */
record SingleBreakerAdmission(BreakerPolicy policy, Breaker breaker) implements Admission {
    @Override
    public long enter(@Nullable Object self, @Nullable Object key) {
        return policy.enterFirst(breaker);
    }

    @Override
    public boolean leave(long ticket, @Nullable Object self, @Nullable Object key) {
        policy.succeeded(breaker, ticket);
        return true;
    }
}
