package dev.reknit.runtime.config;

import java.util.Set;

/**
 * A change of the configuration.
 *
 * @param keys the keys that were changed, added or removed
 * @param policies the configurable annotations
 * @hidden Internal; not part of the API.
 */
public record Change(Set<String> keys, Policies policies) {
    /** Returns whether the change may affect a method. */
    public boolean concerns(Target target) {
        for (String each : keys) {
            try {
                if (Key.parse(each, policies).concerns(target)) {
                    return true;
                }
            } catch (IllegalArgumentException withoutEffect) {
                continue;
            }
        }
        return false;
    }
}
