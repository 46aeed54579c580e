package dev.reknit.runtime.timeout;

import dev.reknit.Timeout;
import dev.reknit.runtime.PlanContext;
import dev.reknit.runtime.Policy;
import dev.reknit.runtime.PolicyFactory;
import dev.reknit.runtime.Position;
import java.util.Map;

/** Creates timeout policies. */
public final class TimeoutFactory implements PolicyFactory<Timeout> {
    /** Called by reflection. */
    public TimeoutFactory() {}

    @Override
    public Class<Timeout> annotation() {
        return Timeout.class;
    }

    @Override
    public Position position() {
        return Position.TIMEOUT;
    }

    @Override
    public Policy create(Timeout annotation, PlanContext context) {
        return new TimeoutPolicy(annotation, context);
    }

    @Override
    public Policy create(Timeout annotation, PlanContext context, Map<String, Object> options) {
        return new TimeoutPolicy(annotation, context, options).linked(options);
    }
}
