package dev.reknit.runtime.circuitbreaker;

import dev.reknit.CircuitBreaker;
import dev.reknit.runtime.PlanContext;
import dev.reknit.runtime.Policy;
import dev.reknit.runtime.PolicyFactory;
import dev.reknit.runtime.Position;
import java.util.Map;

/**
 * The service that makes circuit breaker policies.
 *
 * @hidden Internal; not part of the API.
 */
public final class CircuitBreakerFactory implements PolicyFactory<CircuitBreaker> {
    /** For {@link java.util.ServiceLoader}. */
    public CircuitBreakerFactory() {}

    @Override
    public Class<CircuitBreaker> annotation() {
        return CircuitBreaker.class;
    }

    @Override
    public Position position() {
        return Position.CIRCUIT_BREAKER;
    }

    @Override
    public Policy create(CircuitBreaker annotation, PlanContext context) {
        return create(annotation, context, Map.of());
    }

    @Override
    public Policy create(CircuitBreaker annotation, PlanContext context, Map<String, Object> options) {
        return new BreakerPolicy(annotation, context, options);
    }
}
