package dev.reknit.runtime.store;

import java.nio.ByteBuffer;

/**
 * Writes the data of one record straight into the batch that goes to the disk.
 *
 * @apiNote SPI, for authors of extensions.
 */
@FunctionalInterface
public interface RecordWriter {
    /**
     * Writes the data with relative puts, never before the buffer's position. Other appending threads wait meanwhile,
     * so it should only encode. It need not check the capacity: let {@link java.nio.BufferOverflowException} propagate,
     * and it is called again with a larger buffer. The default byte order is big-endian.
     */
    void writeTo(ByteBuffer buffer);
}
