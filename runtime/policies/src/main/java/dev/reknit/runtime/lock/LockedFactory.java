package dev.reknit.runtime.lock;

import dev.reknit.Locked;
import dev.reknit.runtime.PlanContext;
import dev.reknit.runtime.Policy;
import dev.reknit.runtime.PolicyFactory;
import dev.reknit.runtime.Position;

/**
 * Creates the policies of {@link Locked} methods.
 *
 * @hidden Internal; not part of the API.
 */
public final class LockedFactory implements PolicyFactory<Locked> {
    /** For {@link java.util.ServiceLoader}. */
    public LockedFactory() {}

    @Override
    public Class<Locked> annotation() {
        return Locked.class;
    }

    @Override
    public Position position() {
        return Position.LOCK;
    }

    @Override
    public Policy create(Locked annotation, PlanContext context) {
        return new LockedPolicy(annotation, context);
    }
}
