package dev.reknit.runtime.quorum;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * The storage of a quorum member: numbered cells with compare-and-set, and a clock. A process that pauses in one of
 * these methods must not block others. Must be thread-safe.
 *
 * @apiNote SPI, for authors of extensions.
 */
public interface MemberStore extends AutoCloseable {
    /** Creates the folder or table if it is missing. No other method creates it. */
    void prepare() throws IOException;

    /** Returns the durable content of a cell; null if there is none, or no folder or table. */
    byte @Nullable [] read(long cell) throws IOException;

    /**
     * Replaces a cell durably if it has the expected content.
     *
     * @param expected null if the cell must not exist
     * @return false if its content differed
     */
    boolean replace(long cell, byte @Nullable [] expected, byte[] next) throws IOException;

    /**
     * Returns the store's own time in milliseconds, the same for all clients. It is never compared with another clock.
     */
    long millis() throws IOException;

    @Override
    void close();
}
