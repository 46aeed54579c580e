package dev.reknit.runtime.lock;

import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Opens lock stores of one type from the configuration. {@link java.util.ServiceLoader} finds it, so it needs a public
 * constructor without parameters.
 *
 * @apiNote SPI, for authors of extensions.
 */
public interface LeaseStoreProvider {
    /** Returns the value of {@code reknit.locks.type} that selects this provider; {@code folder} is reserved. */
    String type();

    /** Returns the supported properties, without the prefix {@code reknit.locks.}. */
    Set<String> words();

    /**
     * Opens a lock store.
     *
     * @param settings the configured values, by property
     * @param loader the class loader of the class that needs the store; null for the runtime's class loader
     * @return the store, or null if only one machine is involved, so that a folder is sufficient
     * @throws IllegalArgumentException if a setting is not allowed
     * @throws RuntimeException if the store cannot be opened
     */
    @Nullable
    LeaseStore open(Map<String, String> settings, @Nullable ClassLoader loader);

    /**
     * Opens a lock store on the server of an object store of the same type. This method is used if no lock store is
     * configured. In all other respects it behaves like {@link #open}.
     *
     * @param store the name of the object store, which is not necessarily open
     */
    default @Nullable LeaseStore openWithStore(
            String store, Map<String, String> settings, @Nullable ClassLoader loader) {
        return null;
    }
}
