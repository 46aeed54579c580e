package dev.reknit.runtime.store;

import java.nio.BufferOverflowException;
import java.nio.ByteBuffer;
import java.util.zip.Deflater;
import org.jspecify.annotations.Nullable;

/** Compresses records if that makes them smaller, favouring speed over ratio. Not thread-safe. */
final class Packer implements AutoCloseable {
    /** Shorter records are not compressed. */
    private static final int MIN_BYTES = 64;

    private final Deflater deflater = new Deflater(Deflater.BEST_SPEED);
    private ByteBuffer plain = ByteBuffer.allocate(8 << 10);
    private ByteBuffer packed = ByteBuffer.allocate(8 << 10);

    /** Returns the bytes that a writer produces, from position to limit. The buffer is valid until the next call. */
    ByteBuffer written(RecordWriter data) {
        while (true) {
            try {
                data.writeTo(plain.clear());
                return plain.flip();
            } catch (BufferOverflowException e) {
                if (plain.capacity() > Contents.MAX_BYTES) {
                    throw new IllegalArgumentException(
                            "A record of more than " + Contents.MAX_BYTES
                                    + " bytes does not fit in a snapshot; divide it.",
                            e);
                }
                plain = ByteBuffer.allocate(2 * plain.capacity());
            }
        }
    }

    /** Returns the compressed data, prefixed with its original length; null if that would not be smaller. */
    @Nullable
    ByteBuffer packed(ByteBuffer data) {
        int length = data.remaining();
        if (length < MIN_BYTES) {
            return null;
        }
        if (packed.capacity() < length) {
            packed = ByteBuffer.allocate(Integer.highestOneBit(length) * 2);
        }
        deflater.reset();
        deflater.setInput(data.duplicate());
        deflater.finish();
        // The limit is one byte below the input, so the deflater finishes only if the result is smaller.
        packed.clear().limit(length - 1).putInt(length);
        deflater.deflate(packed);
        return deflater.finished() ? packed.flip() : null;
    }

    @Override
    public void close() {
        deflater.end();
    }
}
