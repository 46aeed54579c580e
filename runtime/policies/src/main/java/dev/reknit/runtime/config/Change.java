package dev.reknit.runtime.config;

import java.util.Set;

/**
 * That something is configured otherwise than before.
 *
 * @param keys the keys whose values changed, were added or removed
 * @param policies what keys may be about
 * @hidden Internal; not part of the API.
 */
public record Change(Set<String> keys, Policies policies) {
    /** Whether it may concern a method. */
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
