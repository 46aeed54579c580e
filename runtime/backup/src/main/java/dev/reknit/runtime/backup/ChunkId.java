package dev.reknit.runtime.backup;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import org.jspecify.annotations.Nullable;

/** The identity of a chunk: the SHA-256 of its bytes. */
record ChunkId(long a, long b, long c, long d) {
    static final int BYTES = 32;

    private static final ThreadLocal<MessageDigest> DIGEST = ThreadLocal.withInitial(() -> {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Every Java has SHA-256", e);
        }
    });

    static ChunkId of(ByteBuffer piece) {
        MessageDigest digest = DIGEST.get();
        digest.update(piece.duplicate());
        return read(ByteBuffer.wrap(digest.digest()));
    }

    static ChunkId read(ByteBuffer from) {
        return new ChunkId(from.getLong(), from.getLong(), from.getLong(), from.getLong());
    }

    void write(ByteBuffer into) {
        into.putLong(a).putLong(b).putLong(c).putLong(d);
    }

    /**
     * Written by hand, because bootstrapping a record's generated method is a large part of the time of a short backup.
     */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ChunkId id && a == id.a && b == id.b && c == id.c && d == id.d;
    }

    /** Returns a part of the SHA-256 unchanged, because its bytes are already uniformly distributed. */
    @Override
    public int hashCode() {
        return (int) a;
    }

    @Override
    public String toString() {
        return "%016x%016x%016x%016x".formatted(a, b, c, d);
    }
}
