package dev.reknit.runtime.quorum;

import org.jspecify.annotations.Nullable;

/**
 * Finds members of a quorum that are no folders. Found by {@link java.util.ServiceLoader}.
 *
 * @apiNote SPI, for authors of extensions.
 */
public interface MemberStoreProvider {
    /** Whether an address is for this one. */
    boolean knows(String address);

    /**
     * The store at an address, which is not asked yet.
     *
     * @param loader of the class that needs it; null for the runtime's
     * @throws IllegalArgumentException if the address cannot be used
     */
    MemberStore open(String address, @Nullable ClassLoader loader);
}
