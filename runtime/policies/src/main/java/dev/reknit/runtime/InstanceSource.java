package dev.reknit.runtime;

import org.jspecify.annotations.Nullable;

/**
 * Supplies instances of classes that annotations name, such as the handler of a fallback, typically from a container.
 * See {@link Environment#instancesFrom}.
 *
 * @apiNote SPI, for authors of extensions.
 */
@FunctionalInterface
public interface InstanceSource {
    /** Returns the instance of a class; null if this source has none, in which case the runtime creates one. */
    @Nullable
    Object find(Class<?> type);
}
