package dev.reknit.runtime.lock;

import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Opens stores of leases of one type as they are configured. Found by {@link java.util.ServiceLoader}; has a public constructor without parameters.
 *
 * @apiNote SPI, for authors of extensions.
 */
public interface LeaseStoreProvider {
    /** What {@code reknit.locks.type} says to mean this one; {@code folder} is taken. */
    String type();

    /** The words behind {@code reknit.locks.} that it knows. */
    Set<String> words();

    /**
     * Opens a store.
     *
     * @param settings what is configured, by the words
     * @param loader of the class that asks for it; null for the runtime's
     * @return null if there is one machine only, so that a folder will do
     * @throws IllegalArgumentException if a setting is not allowed
     * @throws RuntimeException if it cannot be opened
     */
    @Nullable
    LeaseStore open(Map<String, String> settings, @Nullable ClassLoader loader);
}
