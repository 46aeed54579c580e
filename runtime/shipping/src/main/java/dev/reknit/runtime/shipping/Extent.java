package dev.reknit.runtime.shipping;

import dev.reknit.runtime.store.DataFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/**
 * A part of a file, and the object that has it.
 *
 * @param hash the beginning of its SHA-256
 */
record Extent(String object, int length, long hash) {
    static Extent of(ObjectName object, byte[] bytes) {
        return new Extent(object.toString(), bytes.length, hash(bytes));
    }

    boolean matches(byte[] bytes) {
        return bytes.length == length && hash(bytes) == hash;
    }

    /** Whether a file has it at an offset. */
    boolean isIn(DataFile file, long offset) throws IOException {
        return offset + length <= file.size() && matches(read(file, offset, length));
    }

    static byte[] read(DataFile file, long offset, int length) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(length);
        if (length > 0 && file.read(offset, bytes) < length) {
            throw new IOException("a file became shorter while it was read");
        }
        return bytes.array();
    }

    private static long hash(byte[] bytes) {
        try {
            return ByteBuffer.wrap(MessageDigest.getInstance("SHA-256").digest(bytes))
                    .getLong();
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError("each Java has SHA-256", e);
        }
    }
}
