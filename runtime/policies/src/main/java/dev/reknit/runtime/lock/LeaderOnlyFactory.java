package dev.reknit.runtime.lock;

import dev.reknit.LeaderOnly;
import dev.reknit.runtime.PlanContext;
import dev.reknit.runtime.Policy;
import dev.reknit.runtime.PolicyFactory;
import dev.reknit.runtime.Position;

/**
 * Creates the policies of {@link LeaderOnly} methods.
 *
 * @hidden Internal; not part of the API.
 */
public final class LeaderOnlyFactory implements PolicyFactory<LeaderOnly> {
    /** For {@link java.util.ServiceLoader}. */
    public LeaderOnlyFactory() {}

    @Override
    public Class<LeaderOnly> annotation() {
        return LeaderOnly.class;
    }

    @Override
    public Position position() {
        return Position.LEADER;
    }

    @Override
    public Policy create(LeaderOnly annotation, PlanContext context) {
        return new LeaderOnlyPolicy(annotation, context);
    }
}
