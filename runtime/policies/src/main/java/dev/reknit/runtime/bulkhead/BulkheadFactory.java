package dev.reknit.runtime.bulkhead;

import dev.reknit.Bulkhead;
import dev.reknit.runtime.PlanContext;
import dev.reknit.runtime.Policy;
import dev.reknit.runtime.PolicyFactory;
import dev.reknit.runtime.Position;

/** Creates bulkhead policies. */
public final class BulkheadFactory implements PolicyFactory<Bulkhead> {
    /** Called by reflection. */
    public BulkheadFactory() {}

    @Override
    public Class<Bulkhead> annotation() {
        return Bulkhead.class;
    }

    @Override
    public Position position() {
        return Position.BULKHEAD;
    }

    @Override
    public Policy create(Bulkhead annotation, PlanContext context) {
        return new BulkheadPolicy(annotation, context);
    }
}
