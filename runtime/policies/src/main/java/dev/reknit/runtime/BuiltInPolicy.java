package dev.reknit.runtime;

import dev.reknit.Bulkhead;
import dev.reknit.CircuitBreaker;
import dev.reknit.Fallback;
import dev.reknit.Hedge;
import dev.reknit.LeaderOnly;
import dev.reknit.Locked;
import dev.reknit.RateLimit;
import dev.reknit.Redundant;
import dev.reknit.Retry;
import dev.reknit.Timeout;
import java.lang.annotation.Annotation;
import java.util.List;

/**
 * A policy of this module, whose factory is loaded only when a method uses it.
 *
 * @param factoryName the factory's class name, relative to this package
 */
record BuiltInPolicy<A extends Annotation>(Class<A> annotation, Position position, String factoryName)
        implements PolicyFactory<A> {
    static final List<BuiltInPolicy<?>> ALL = List.of(
            new BuiltInPolicy<>(LeaderOnly.class, Position.LEADER, "lock.LeaderOnlyFactory"),
            new BuiltInPolicy<>(Fallback.class, Position.FALLBACK, "fallback.FallbackFactory"),
            new BuiltInPolicy<>(Retry.class, Position.RETRY, "retry.RetryFactory"),
            new BuiltInPolicy<>(CircuitBreaker.class, Position.CIRCUIT_BREAKER, "circuitbreaker.CircuitBreakerFactory"),
            new BuiltInPolicy<>(RateLimit.class, Position.RATE_LIMIT, "ratelimit.RateLimitFactory"),
            new BuiltInPolicy<>(Timeout.class, Position.TIMEOUT, "timeout.TimeoutFactory"),
            new BuiltInPolicy<>(Bulkhead.class, Position.BULKHEAD, "bulkhead.BulkheadFactory"),
            new BuiltInPolicy<>(Locked.class, Position.LOCK, "lock.LockedFactory"),
            new BuiltInPolicy<>(Hedge.class, Position.HEDGE, "hedge.HedgeFactory"),
            new BuiltInPolicy<>(Redundant.class, Position.REDUNDANT, "redundancy.RedundantFactory"));

    @Override
    public Policy create(A written, PlanContext context) {
        return factory().create(written, context);
    }

    @SuppressWarnings("unchecked") // A test checks that each factory serves its annotation.
    PolicyFactory<A> factory() {
        return Parts.own(PolicyFactory.class, factoryName);
    }
}
