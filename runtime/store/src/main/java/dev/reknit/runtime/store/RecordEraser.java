package dev.reknit.runtime.store;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Decides which journal records are erased or replaced. It may see a record several times, and must be deterministic.
 *
 * @apiNote SPI, for authors of extensions.
 */
@FunctionalInterface
public interface RecordEraser {
    /**
     * Decides on one record.
     *
     * @param data valid until this method returns
     * @return null to keep the record; otherwise its replacement, or an empty buffer to erase it
     */
    @Nullable
    ByteBuffer remains(long position, int type, ByteBuffer data);
}
