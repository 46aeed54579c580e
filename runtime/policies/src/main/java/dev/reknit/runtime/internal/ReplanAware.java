package dev.reknit.runtime.internal;

import java.util.function.Predicate;

/**
 * Shared state that must know when plans are being rebuilt, because a change reaches its methods one by one. Rebuilds
 * may overlap.
 */
public interface ReplanAware {
    /**
     * Called before plans are rebuilt.
     *
     * @param concerned accepts the {@code PlanContext} of each plan that will be replaced
     */
    void replanning(Predicate<Object> concerned);

    /**
     * Called during a rebuild if some plans stay, because their successors are invalid.
     *
     * @param kept accepts the {@code PlanContext} of each of these plans
     */
    void keeping(Predicate<Object> kept);

    /** Called once for each {@link #replanning}, when the new plans are in effect. */
    void replanned();
}
