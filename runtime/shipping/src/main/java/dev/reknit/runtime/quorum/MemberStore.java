package dev.reknit.runtime.quorum;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * What a quorum needs of a plain store: numbered cells with compare-and-set, and a clock. A process that stands still in
 * one of these methods must not hold up others. Safe for use by several threads.
 *
 * @apiNote SPI, for authors of extensions.
 */
public interface MemberStore extends AutoCloseable {
    /** Creates the folder or table, if it is missing. Nothing else does. */
    void prepare() throws IOException;

    /** What a cell has, and will have after a crash; null if there is none, or no folder or table. */
    byte @Nullable [] read(long cell) throws IOException;

    /**
     * Changes a cell for good, if it has what is expected.
     *
     * @param expected null if there is to be no such cell yet
     * @return false if it had something else
     */
    boolean replace(long cell, byte @Nullable [] expected, byte[] next) throws IOException;

    /** The store's own time in milliseconds, the same for all who ask. It is compared with no other clock. */
    long millis() throws IOException;

    @Override
    void close();
}
