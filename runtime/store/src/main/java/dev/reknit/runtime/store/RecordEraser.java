package dev.reknit.runtime.store;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Says what is to be left of records of a log. May be asked several times about one, and has to say the same.
 *
 * @apiNote SPI, for authors of extensions.
 */
@FunctionalInterface
public interface RecordEraser {
    /**
     * Says it of one record.
     *
     * @param data good until this returns
     * @return null if the record is to stay as it is; else what is to stand in its place, empty for nothing
     */
    @Nullable
    ByteBuffer remains(long position, int type, ByteBuffer data);
}
