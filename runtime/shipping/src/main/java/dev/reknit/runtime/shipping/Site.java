package dev.reknit.runtime.shipping;

import java.io.IOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * Remote storage for shipped stores and for backups: a flat set of named objects of a few megabytes. Every completed
 * change is visible to all later calls, also of other processes. Thread-safe. {@code toString} returns the address.
 *
 * @apiNote SPI, for authors of extensions.
 */
public interface Site extends AutoCloseable {
    /** Creates the folder of the site, if this kind of site needs a folder. */
    default void prepare() throws IOException {}

    /**
     * Creates an object atomically and durably. A failed attempt may leave an object whose name begins with the given
     * name and ends with {@code .tmp}.
     *
     * @return false if an object with that name already exists; the existing object is left unchanged
     */
    boolean create(String name, byte[] bytes) throws IOException;

    /** Returns the bytes of an object; null if there is none. */
    byte @Nullable [] read(String name) throws IOException;

    /** Returns the names of all objects, in any order. */
    List<String> list() throws IOException;

    /** Returns the size of each object by its name. The default reads every object, so override it for backups. */
    default Map<String, Long> sizes() throws IOException {
        Map<String, Long> sizes = new HashMap<>();
        for (String each : list()) {
            byte[] bytes = read(each);
            if (bytes != null) {
                sizes.put(each, (long) bytes.length);
            }
        }
        return sizes;
    }

    /**
     * Reads a part of an object. The default reads all of it.
     *
     * @param length positive
     * @return fewer bytes if the object ends earlier; null if it does not exist
     */
    default byte @Nullable [] readRange(String name, long offset, int length) throws IOException {
        byte[] all = read(name);
        return all == null
                ? null
                : Arrays.copyOfRange(
                        all, (int) Math.min(offset, all.length), (int) Math.min(offset + length, all.length));
    }

    /** Creates or replaces a small object. The default deletes it first; override it to replace atomically. */
    default void replace(String name, byte[] bytes) throws IOException {
        do {
            delete(name);
        } while (!create(name, bytes));
    }

    /** Deletes an object, if it is there. */
    void delete(String name) throws IOException;

    @Override
    void close();

    /** Returns the exception for {@link #create} if there is no folder. */
    static IOException folderIsGone(IOException cause) {
        return new IOException("its folder is gone; mount it, or if it is lost, create it again", cause);
    }

    /** Returns a temporary name for an object while it is written. */
    static String unfinished(String name) {
        return name + "." + Long.toHexString(ThreadLocalRandom.current().nextLong()) + ".tmp";
    }

    /**
     * Returns the site at an address, without connecting to it.
     *
     * @param address a folder, or a url that a {@link SiteProvider} knows
     * @param loader where providers are found; null for the runtime's
     * @throws IllegalArgumentException if the address cannot be used
     */
    static Site at(String address, @Nullable ClassLoader loader) {
        return SiteAddress.resolve(address, loader).get();
    }
}
