package dev.reknit.runtime.store;

import java.time.Instant;
import java.util.List;
import java.util.Map;

/**
 * Finds folders of stores that are on no disk, for the command line. Found by {@link java.util.ServiceLoader}; has a public constructor without
 * parameters.
 *
 * @hidden Internal; not part of the API.
 */
public interface FolderLocator {
    /** Whether a text is for this one, such as {@code jdbc:postgresql://localhost/shop#default}. */
    boolean knows(String place);

    /**
     * Who has something at a place: a store, an object, a lock, or the lead.
     *
     * @param name what it is
     * @param token rises from one holder to the next
     * @param holder in words
     * @param until when the holder has to renew it
     */
    record Held(String name, long token, String holder, Instant until) {}

    /**
     * What is held where a place is, by name.
     *
     * @throws StoreException if that cannot be read
     */
    List<Held> held(String place);

    /**
     * The objects of a {@linkplain SharedStore shared} store, and where the folder of each is.
     *
     * @return an empty map if the place is a folder itself
     * @throws StoreException if there is none
     */
    Map<SharedStore.Member, String> objects(String place);

    /**
     * Looks at a folder, which another process may have open.
     *
     * @throws StoreException if there is none
     */
    Folder look(String place);

    /**
     * Opens a folder to be written, and creates it where there is none.
     *
     * @throws StoreLockedException if it is open already
     * @throws StoreException if it cannot be opened
     */
    Folder open(String place);
}
