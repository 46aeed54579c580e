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
    /** The object of a class; null if this has none, so that the runtime creates one. */
    @Nullable
    Object find(Class<?> type);
}
