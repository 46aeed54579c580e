package dev.reknit.runtime.store;

import java.nio.file.Path;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Opens stores of one type as they are configured. Found by {@link java.util.ServiceLoader}; has a public constructor
 * without parameters.
 *
 * @apiNote SPI, for authors of extensions.
 */
public interface StoreProvider {
    /** Returns the value of {@code reknit.store.<name>.type} that selects this provider; {@code folder} is reserved. */
    String type();

    /**
     * Returns the supported properties under {@code reknit.store.<name>.}, other than {@code type} and
     * {@code onFailure}. Those of a {@linkplain StoreSettings#part group} are listed with its name, as in
     * {@code pool.size}. A store does not open if an unlisted property is set.
     */
    Set<String> words();

    /**
     * Opens a store.
     *
     * @throws IllegalArgumentException if a setting is not allowed
     * @throws StoreException if it cannot be opened
     */
    Store open(StoreSettings settings);

    /**
     * Returns false if {@link #open} would create the store. Recovery calls this method before it looks up a
     * transaction's commit decision in the store.
     *
     * @throws StoreException if that cannot be determined
     */
    default boolean exists(StoreSettings settings) {
        return true;
    }

    /**
     * Opens a store that several processes use together.
     *
     * @return null if it is configured for one process at a time
     * @throws IllegalArgumentException if a setting is not allowed
     * @throws StoreException if it cannot be opened
     * @hidden Internal; not part of the API.
     */
    default @Nullable SharedStore share(StoreSettings settings) {
        return null;
    }

    /**
     * Opens a store whose objects several processes have at the same time.
     *
     * @return null if it is configured for one process at a time
     * @throws IllegalArgumentException if a setting is not allowed
     * @throws StoreException if it cannot be opened
     * @hidden Internal; not part of the API.
     */
    default @Nullable ReplicatedStore replicate(StoreSettings settings) {
        return null;
    }

    /**
     * Returns the location that backups would record for the store, if {@link #open} would create it; otherwise null.
     *
     * @throws StoreException if that cannot be determined
     * @hidden Internal; not part of the API.
     */
    default @Nullable String locationIfNew(StoreSettings settings) {
        return null;
    }

    /**
     * Returns whether {@link #share} would open the store.
     *
     * @hidden Internal; not part of the API.
     */
    default boolean isShared(StoreSettings settings) {
        return false;
    }

    /**
     * Opens the files of an unshared store read-only; null if it has none.
     *
     * @hidden Internal; not part of the API.
     */
    default @Nullable Folder readIfExists(StoreSettings settings) {
        return null;
    }

    /**
     * Reads the folder of a stopped cluster member without changing it.
     *
     * @param skipped the log entries to leave out
     * @return null if this provider has no cluster members
     * @throws StoreException if the member is running, or its folder cannot be read
     * @hidden Internal; not part of the API.
     */
    default @Nullable MemberContents readMember(Path folder, Set<Long> skipped) {
        return null;
    }

    /**
     * Opens an unwritable store read-only, in the failed state. Called only with {@code onFailure = memory}.
     *
     * @param why it cannot be written; thrown if it cannot be read either
     */
    default Store openToRead(StoreSettings settings, StoreException why) {
        throw why;
    }
}
