package dev.reknit.runtime.view;

import dev.reknit.runtime.time.Clock;
import java.util.List;

/**
 * State of a policy, or something else that a program has, which can be looked at.
 *
 * @hidden Internal; not part of the API.
 */
@FunctionalInterface
public interface Viewed {
    /**
     * What there is now.
     *
     * @param name what messages call it: the method, or the name that was given
     */
    List<? extends Record> views(String name, Clock clock);
}
