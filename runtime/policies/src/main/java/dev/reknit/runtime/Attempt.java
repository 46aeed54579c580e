package dev.reknit.runtime;

import org.jspecify.annotations.Nullable;

/**
 * The code that a guarded call runs for each attempt.
 *
 * @apiNote SPI, for authors of extensions.
 */
@FunctionalInterface
public interface Attempt {
    /**
     * Runs one attempt. Policies may call it again, on another thread, and concurrently.
     *
     * @throws Throwable the attempt's failure, which reaches the policies and the caller unwrapped
     */
    @Nullable
    Object make() throws Throwable;
}
