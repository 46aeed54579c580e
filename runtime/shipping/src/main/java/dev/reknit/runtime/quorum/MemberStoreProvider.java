package dev.reknit.runtime.quorum;

import org.jspecify.annotations.Nullable;

/**
 * Opens quorum members other than folders. Found by {@link java.util.ServiceLoader}.
 *
 * @apiNote SPI, for authors of extensions.
 */
public interface MemberStoreProvider {
    /** Returns whether this provider supports an address. */
    boolean knows(String address);

    /**
     * Returns the store at an address, without connecting to it.
     *
     * @param loader the class loader of the class that needs the store; null for the runtime's
     * @throws IllegalArgumentException if the address cannot be used
     */
    MemberStore open(String address, @Nullable ClassLoader loader);
}
