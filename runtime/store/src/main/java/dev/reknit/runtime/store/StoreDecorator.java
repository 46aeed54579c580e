package dev.reknit.runtime.store;

import dev.reknit.runtime.Environment;

/**
 * Adds to stores of any type what is configured for them. Has a public constructor without parameters.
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
     * Fills the place of a configured store, after {@link #validate} and before the store is opened.
     *
     * @throws StoreException if the store must not be opened
     */
    default void prepare(StoreSettings settings, Environment environment) {}

    /**
     * Takes up a store that was opened, before anything is written to it.
     *
     * @return the store itself if nothing is configured; otherwise one that closes it with itself
     * @throws IllegalArgumentException if a setting is not allowed
     * @throws StoreException if the store must not be used
     */
    Store decorate(Store store, StoreSettings settings, Environment environment);

    /**
     * Is told of a store of several processes, which cannot be decorated.
     *
     * @throws IllegalArgumentException if something is configured for it all the same
     */
    void passOver(StoreSettings settings);
}
