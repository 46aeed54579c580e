package dev.reknit.runtime.view;

import dev.reknit.runtime.time.Clock;
import java.util.List;

/**
 * Policy state, or another component, that contributes to a {@link ProgramView}.
 *
 * @hidden Internal; not part of the API.
 */
@FunctionalInterface
public interface ViewContributor {
    /**
     * Returns a snapshot.
     *
     * @param name its name in messages: the method, or the name that was given
     */
    List<? extends Record> views(String name, Clock clock);
}
