package dev.reknit.runtime.store;

import dev.reknit.runtime.Environment;

/**
 * Adds a configured feature to stores of any type. Needs a public no-argument constructor.
 *
 * @hidden Internal; not part of the API.
 */
public interface StoreDecorator {
    /**
     * Checks the settings before the store is opened, so that a mistake creates nothing.
     *
     * @throws IllegalArgumentException if a setting is not allowed
     */
    default void validate(StoreSettings settings) {}

    /**
     * Populates the location of a configured store, after {@link #validate} and before the store is opened.
     *
     * @throws StoreException if the store must not be opened
     */
    default void prepare(StoreSettings settings, Environment environment) {}

    /**
     * Checks, after {@link #prepare}, that a store may be created.
     *
     * @throws StoreException if there is a copy of a former store
     */
    default void checkNew(StoreSettings settings, String location) {}

    /**
     * Wraps a newly opened store, before anything is written to it.
     *
     * @return the store itself if nothing is configured; otherwise a wrapper that also closes it
     * @throws IllegalArgumentException if a setting is not allowed
     * @throws StoreException if the store must not be used
     */
    Store decorate(Store store, StoreSettings settings, Environment environment);

    /**
     * Called for a shared or replicated store, which cannot be decorated.
     *
     * @throws IllegalArgumentException if this feature is configured for it
     */
    void passOver(StoreSettings settings);
}
