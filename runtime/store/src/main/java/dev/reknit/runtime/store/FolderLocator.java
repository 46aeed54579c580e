package dev.reknit.runtime.store;

import java.time.Instant;
import java.util.List;
import java.util.Map;

/**
 * Finds the folders of stores that are not on a disk, for the command line. Loaded by {@link java.util.ServiceLoader};
 * needs a public no-argument constructor.
 *
 * @hidden Internal; not part of the API.
 */
public interface FolderLocator {
    /** Returns whether this locator handles a location, such as {@code jdbc:postgresql://localhost/shop#default}. */
    boolean knows(String place);

    /**
     * A lease on a store, an object, a lock or the leader role.
     *
     * @param name the leased resource
     * @param token the fencing token, which increases with each holder
     * @param holder a description of the holder
     * @param until when the lease expires unless it is renewed
     */
    record Held(String name, long token, String holder, Instant until) {}

    /**
     * Returns the leases at a location, sorted by name.
     *
     * @throws StoreException if they cannot be read
     */
    List<Held> held(String place);

    /**
     * Returns the objects of a {@linkplain SharedStore shared} store, with the location of each one's folder.
     *
     * @return an empty map if the location is itself a folder
     * @throws StoreException if there is no store
     */
    Map<SharedStore.Member, String> objects(String place);

    /**
     * Opens a folder for reading. Another process may have it open.
     *
     * @throws StoreException if it does not exist
     */
    Folder openForReading(String place);

    /**
     * As {@link #openForReading}, but shows the files as of one moment until the folder is closed, if the location
     * allows that.
     */
    default Folder snapshot(String place) {
        return openForReading(place);
    }

    /**
     * Opens a folder for writing, and creates it if necessary.
     *
     * @throws StoreLockedException if it is already open
     * @throws StoreException if it cannot be opened
     */
    Folder open(String place);
}
