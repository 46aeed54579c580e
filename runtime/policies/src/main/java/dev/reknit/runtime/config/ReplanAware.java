package dev.reknit.runtime.config;

import java.util.function.Predicate;

/**
 * Shared state that must know when plans are being rebuilt, because a change reaches its methods one by one. Rebuilds
 * may overlap.
 *
 * @hidden Internal; not part of the API.
 */
public interface ReplanAware {
    /** Called before the plans of some targets are rebuilt. */
    void replanning(Predicate<Target> concerned);

    /** Called once for each {@link #replanning}, when the new plans are in effect. */
    void replanned();
}
