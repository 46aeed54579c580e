package dev.reknit.runtime.ratelimit;

import dev.reknit.RateLimit;
import dev.reknit.runtime.PlanContext;
import dev.reknit.runtime.Policy;
import dev.reknit.runtime.PolicyFactory;
import dev.reknit.runtime.Position;
import java.util.Map;

/** Creates rate limit policies. */
public final class RateLimitFactory implements PolicyFactory<RateLimit> {
    /** Called by reflection. */
    public RateLimitFactory() {}

    @Override
    public Class<RateLimit> annotation() {
        return RateLimit.class;
    }

    @Override
    public Position position() {
        return Position.RATE_LIMIT;
    }

    @Override
    public Policy create(RateLimit annotation, PlanContext context) {
        return create(annotation, context, Map.of());
    }

    @Override
    public Policy create(RateLimit annotation, PlanContext context, Map<String, Object> options) {
        return new RateLimitPolicy(annotation, context, options);
    }
}
