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
     * so this method should do nothing but encode. It need not check the capacity: if it lets
     * {@link java.nio.BufferOverflowException} propagate, it is called again with a larger buffer. The default byte
     * order is big-endian.
     */
    void writeTo(ByteBuffer buffer);
}
