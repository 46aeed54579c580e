package dev.reknit.runtime.shipping;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * Where a store is shipped to: named objects of a few megabytes that never change. What one method has done, each later
 * call sees, also of another process. Safe for use by several threads. {@code toString} gives its address.
 *
 * @apiNote SPI, for authors of extensions.
 */
public interface Site extends AutoCloseable {
    /** Creates the folder, if there has to be one. */
    default void prepare() throws IOException {}

    /**
     * Creates an object, as a whole or not at all, so that it is there after a crash. What a failed attempt leaves
     * behind has a name that begins with this one and ends with {@code .tmp}.
     *
     * @return false if there is one of that name, which stays as it is
     */
    boolean create(String name, byte[] bytes) throws IOException;

    /** The bytes of an object; null if there is none. */
    byte @Nullable [] read(String name) throws IOException;

    /** The names of all objects, in any order. */
    List<String> list() throws IOException;

    /** Deletes an object, if it is there. */
    void delete(String name) throws IOException;

    @Override
    void close();

    /** What {@link #create} throws if there is no folder. */
    static IOException folderIsGone(IOException cause) {
        return new IOException("its folder is gone; mount it, or if it is lost, create it again", cause);
    }

    /** A name for an object while it is written. */
    static String unfinished(String name) {
        return name + "." + Long.toHexString(ThreadLocalRandom.current().nextLong()) + ".tmp";
    }

    /**
     * The site at an address, which is not asked yet.
     *
     * @param address a folder, or a url that a {@link SiteProvider} knows
     * @param loader where providers are found; null for the runtime's
     * @throws IllegalArgumentException if the address cannot be used
     */
    static Site at(String address, @Nullable ClassLoader loader) {
        return SiteAddress.resolve(address, loader).get();
    }
}
