package dev.reknit.runtime.retry;

import dev.reknit.Retry;
import dev.reknit.runtime.PlanContext;
import dev.reknit.runtime.Policy;
import dev.reknit.runtime.PolicyFactory;
import dev.reknit.runtime.Position;
import java.util.Map;

/** Creates retry policies. */
public final class RetryFactory implements PolicyFactory<Retry> {
    /** Called by reflection. */
    public RetryFactory() {}

    @Override
    public Class<Retry> annotation() {
        return Retry.class;
    }

    @Override
    public Position position() {
        return Position.RETRY;
    }

    @Override
    public Policy create(Retry annotation, PlanContext context) {
        return create(annotation, context, Map.of());
    }

    @Override
    public Policy create(Retry annotation, PlanContext context, Map<String, Object> options) {
        return new RetryPolicy(annotation, context, options);
    }
}
