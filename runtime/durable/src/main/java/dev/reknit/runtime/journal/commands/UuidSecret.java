package dev.reknit.runtime.journal.commands;

import dev.reknit.runtime.journal.records.RecordType;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.UUID;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * The 256 bits from which the UUIDs and secure random bytes of one call are derived, by HMAC-SHA256 in counter mode.
 * They are independent of the seed of the call's other random numbers, and of other calls. Replay depends on the exact
 * derivation, which {@code docs/reference/format.md} specifies. Not thread-safe.
 *
 * @hidden Internal; not part of the API.
 */
public final class UuidSecret {
    private static final String ALGORITHM = "HmacSHA256";
    private static final byte FOR_UUID = 0;
    private static final byte FOR_NESTED_CALL = 1;
    private static final byte FOR_BYTES = 2;
    private static final SecureRandom RANDOM = new SecureRandom();

    private final byte[] bytes;
    private @Nullable Mac mac;

    UuidSecret(byte[] bytes) {
        this.bytes = bytes;
    }

    public static UuidSecret generate() {
        byte[] bytes = new byte[RecordType.SECRET_BYTES];
        RANDOM.nextBytes(bytes);
        return new UuidSecret(bytes);
    }

    public static UuidSecret read(ByteBuffer from) {
        byte[] bytes = new byte[RecordType.SECRET_BYTES];
        from.get(bytes);
        return new UuidSecret(bytes);
    }

    public void write(ByteBuffer to) {
        to.put(bytes);
    }

    UUID uuid(long index) {
        ByteBuffer bits = ByteBuffer.wrap(derive(FOR_UUID, index));
        return version4(bits.getLong(), bits.getLong());
    }

    /** Returns the 32 secure random bytes with an index. */
    byte[] block(long index) {
        return derive(FOR_BYTES, index);
    }

    /** Derives the secret of a nested call. */
    UuidSecret nested(long index) {
        return new UuidSecret(derive(FOR_NESTED_CALL, index));
    }

    /** Sets the version and variant bits of a random UUID. */
    static UUID version4(long high, long low) {
        return new UUID((high & ~0xF000L) | 0x4000L, (low & ~(3L << 62)) | (2L << 62));
    }

    private byte[] derive(byte purpose, long index) {
        if (mac == null) {
            mac = newMac();
        }
        return mac.doFinal(
                ByteBuffer.allocate(1 + Long.BYTES).put(purpose).putLong(index).array());
    }

    private Mac newMac() {
        try {
            Mac created = Mac.getInstance(ALGORITHM);
            created.init(new SecretKeySpec(bytes, ALGORITHM));
            return created;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(
                    "UUID.randomUUID() in a journaled call needs " + ALGORITHM
                            + ". Enable a security provider that has it",
                    e);
        }
    }
}
