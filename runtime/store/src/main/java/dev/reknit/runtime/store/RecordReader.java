package dev.reknit.runtime.store;

import java.nio.ByteBuffer;

/**
 * Receives journal records in order.
 *
 * @apiNote SPI, for authors of extensions.
 */
@FunctionalInterface
public interface RecordReader {
    /**
     * Handles one record. An exception stops the reading and reaches the caller.
     *
     * @param position the position of the record in the journal
     * @param type the type that it was appended with, 1 to 254
     * @param data from position to limit, big-endian; read-only, and valid until this method returns
     */
    void read(long position, int type, ByteBuffer data);
}
